namespace ClusterTests.Nodes;

/// <summary>Builds the nodes of an earlier version of this repository.</summary>
/// <param name="Agents">The agents that both releases have.</param>
/// <param name="Change">A shell command that changes the folder tests/Cluster of that version. $OURS is the same folder of this one.</param>
internal sealed record EarlierBuild(string Commit, string Agents, string Change = "true")
{
    /// <summary>Release 0.2a, the oldest one whose store this one opens.</summary>
    public static EarlierBuild Oldest { get; } = new("f8bfa302a2e7bf9aca0fd7ce37fb441ac3df7899", "echo,sleep,block,fail,remember,greeter");

    /// <summary>Release 0.2b, the last one whose tasks have no history. Its nodes get the agents of the <see cref="Shop"/>.</summary>
    public static EarlierBuild WithoutHistory { get; } = new(
        "df7b34964500df9b1a8874402d745f899db84364",
        "echo,shop",
        """cp "$OURS/Nodes/Shop.cs" Nodes && sed -i 's/"press" =>/"shop" => Shop.Add(net, hasHistory: false), &/' Nodes/NodeProgram.cs""");

    /// <summary>Release 0.2c, which marks no untrusted work. Its nodes get the <see cref="RefundDesk"/>.</summary>
    public static EarlierBuild WithoutMarks { get; } = new(
        "6e5884f577b68776d69bbe757cd9c24f9ffd0146",
        "echo,sleep,block,fail,remember,greeter,refunds",
        """
        cp "$OURS/Nodes/RefundDesk.cs" Nodes && sed -i 's/"press" =>/"refunds" => RefundDesk.Add(net), &/' Nodes/NodeProgram.cs &&
        sed -i '/ReferenceOutputAssembly/d; /AgentNet.Gateway/{p;s/Gateway/Agents/g}' Cluster.csproj
        """);

    /// <summary>Release 0.3.</summary>
    public static EarlierBuild Previous { get; } = new(
        "6c5fbb7ed1dfd27fbdcc5b68d41cc780db48fba5", "echo,sleep,block,fail,remember,greeter,refunds", "sed -i /ReferenceOutputAssembly/d Cluster.csproj");

    /// <summary>Release 0.4.</summary>
    public static EarlierBuild Last { get; } = Previous with { Commit = "17e933bf436d0870ed3b2adfd6583631b2312223" };

    /// <summary>One update also raises the version of the program, as that of `agentnet node` does. The others keep it.</summary>
    public string[] Settings => this == WithoutMarks ? Program : [.. Program, "--AgentNet:Version", "0.2.0"];

    private string[] Program => ["--Agents", Agents, "--IsUpgraded", "true"];

    /// <summary>Returns the assembly that nodes run; null if this copy of the repository has no history.</summary>
    public async Task<string?> MakeAsync(string folder)
    {
        var (source, log) = (Directory.CreateDirectory(Path.Combine(folder, "source")).FullName, Path.Combine(folder, "build.log"));
        var take = $"cd $(git rev-parse --show-toplevel) && git archive --format tar {Commit}";
        if (!await RunAsync($"{take} > {source}.tar || (git fetch --depth 1 origin {Commit} && {take} > {source}.tar)")) return null;

        var unpack = $"tar -xf {source}.tar -C {source} && OURS=$(git rev-parse --show-toplevel)/tests/Cluster && (cd {source}/tests/Cluster && {Change})";

        // It brings the version of .NET that it was released for. MSBuild compiles some of its projects twice into one folder, so they must take turns.
        var output = Path.Combine(folder, "bin");
        var build = $"dotnet build {source}/tests/Cluster --nologo -m:1 -p:RunAnalyzers=false --use-current-runtime --self-contained -o {output}";
        if (!await RunAsync($"{unpack} && {build}")) throw new StoryFailedException($"the build of {Commit} failed, see {log}");
        return Path.Combine(output, "Cluster.dll");

        async Task<bool> RunAsync(string command)
        {
            using var process = Programs.Start(log, "sh", "-c", command);
            await process.WaitForExitAsync();
            return process.ExitCode == 0;
        }
    }
}
