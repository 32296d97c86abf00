using System.Collections.Immutable;

namespace AgentNet.Testing.Tests.Updates;

internal enum Pattern { Single, Handoff, Sequence, Concurrent, GroupChat }

internal enum Guard { None, Plain, Role, Rule }

/// <summary>One release of an assistant. Each tool belongs to one member, and a single agent has the tools of all.</summary>
internal sealed record Design(Pattern Pattern, ImmutableList<Design.Member> Members)
{
    public bool ReturnsToPrevious { get; init; }

    /// <summary>Whether the members of a handoff can hand back to the first one.</summary>
    public bool HandsBack { get; init; }

    public bool HasMemory { get; init; }

    public IEnumerable<Tool> Tools => Members.SelectMany(member => member.Tools);

    public static Design Create(Random random) => new(
        random.Pick(Enum.GetValues<Pattern>()),
        [.. Enumerable.Range(0, random.Next(2, 4)).Select(number => CreateMember(number, random))])
    {
        ReturnsToPrevious = random.Next(2) == 0,
        HandsBack = random.Next(2) == 0,
    };

    public static Member CreateMember(int number, Random random) => new(
        $"member{number}", [new Tool($"find{number}", Guard.None), new Tool($"pay{number}", random.Pick([Guard.Plain, Guard.Role, Guard.Rule]))])
    {
        IsKeyed = random.Next(4) == 0,
    };

    public override string ToString() =>
        $"{Pattern}{(ReturnsToPrevious ? " returning" : "")}: "
        + string.Join(", ", Members.Select(Describe));

    private static string Describe(Member member) =>
        $"{member.Name}{(member.IsKeyed ? " keyed" : "")} [{string.Join(' ', member.Tools.Select(tool => $"{tool.Name}/{tool.Guard}"))}]";

    /// <param name="Id">Its first name. A keyed agent keeps that.</param>
    internal sealed record Member(string Id, ImmutableList<Tool> Tools)
    {
        public string Name { get; init; } = Id;

        public string[] FormerNames { get; init; } = [];

        public string Instructions { get; init; } = "Be brief.";

        public bool IsKeyed { get; init; }

        /// <summary>Whether its model ignores notes, and so makes a call again unless the prompt has its result.</summary>
        public bool IsForgetful { get; init; }

        public bool HasMiddleware { get; init; }

        public bool DropsOptions { get; init; }
    }

    /// <param name="Id">Its first name, by which a request asks for it.</param>
    internal sealed record Tool(string Id, Guard Guard)
    {
        public string Name { get; init; } = Id;

        public string[] FormerNames { get; init; } = [];

        /// <summary>Each has a question mark if it is optional. The one that begins with "job" has the number of the job.</summary>
        public ImmutableList<string> Parameters { get; init; } = ["job", "note?"];

        /// <summary>The type of the further parameter "order": one of <see cref="Orders"/>.</summary>
        public Type Order { get; init; } = typeof(Orders.First);

        /// <summary>The default of the further parameter "currency", which models leave out.</summary>
        public string Currency { get; init; } = "JPY";
    }
}

internal static class RandomChoices
{
    public static T Pick<T>(this Random random, IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];
}
