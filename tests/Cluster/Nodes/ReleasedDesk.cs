using AgentNet;
using AgentNet.Testing.Tests.Updates;

namespace ClusterTests.Nodes;

/// <summary>The releases of the agent "desk". A node runs the one of its AgentNet:Version, and writes each job that it does to a file.</summary>
internal static class ReleasedDesk
{
    public const string Name = "desk";

    private static readonly Lock Writing = new();

    /// <summary>The first release, and ten updates.</summary>
    public static IReadOnlyList<Design> Releases { get; } = [.. CreateReleases()];

    public static string[] SettingsOf(int release) =>
        ["--Agents", Name, "--AgentNet:Version", $"1.{release}.0"];

    public static AgentNetBuilder Add(AgentNetBuilder net)
    {
        var release = Version.Parse(net.Configuration["AgentNet:Version"]!).Minor;
        var file = Path.Combine(net.Configuration["Runs"]!, $"{Environment.ProcessId}.jobs");
        new Assistant(Releases[release]) { OnEffect = Write }.AddTo(net, addsAllKeyed: false);
        return net;

        void Write(int job)
        {
            lock (Writing) File.AppendAllText(file, $"{job} {release} {Environment.ProcessId}\n");
        }
    }

    /// <summary>Returns the effects of each job. A line without its end is still being written.</summary>
    public static ILookup<int, (int Release, int ProcessId)> ReadEffects(string folder) => Directory.GetFiles(folder, "*.jobs")
        .SelectMany(file => File.ReadAllText(file).Split('\n').SkipLast(1))
        .Select(line => Array.ConvertAll(line.Split(' '), int.Parse))
        .ToLookup(numbers => numbers[0], numbers => (numbers[1], numbers[2]));

    private static IEnumerable<Design> CreateReleases()
    {
        var design = new Design(Pattern.Single, [CreateMember(0, Guard.Role), CreateMember(1, Guard.Plain)]) { HandsBack = true, ReturnsToPrevious = true };
        yield return design;
        yield return design = design with { Pattern = Pattern.Handoff };
        yield return design = design with { Members = design.Members.Add(CreateMember(2, Guard.Rule)) };
        yield return design = design with { Members = design.Members.Reverse() };
        yield return design = Change(design, "member1", member => member with { IsKeyed = true });
        yield return design = Change(design, "member0", member => member with
        {
            Tools = member.Tools.SetItem(1, member.Tools[1] with { Name = "transfer0", FormerNames = ["pay0"] }),
        });
        yield return design = Change(design, "member1", member => member with { IsKeyed = false });
        yield return design = design with { Pattern = Pattern.Sequence };
        yield return Change(design with { Pattern = Pattern.Concurrent }, "member2", member => member with { IsKeyed = true });
        yield return design with { Pattern = Pattern.GroupChat };
        yield return design with { Pattern = Pattern.Single };
    }

    private static Design.Member CreateMember(int number, Guard guard) =>
        new($"member{number}", [new($"find{number}", Guard.None), new($"pay{number}", guard)]);

    private static Design Change(Design design, string id, Func<Design.Member, Design.Member> change) =>
        design with { Members = design.Members.ConvertAll(member => member.Id == id ? change(member) : member) };
}
