using System.Collections.Immutable;
using static AgentNet.Testing.Tests.Updates.Design;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>What a team changes from one release to the next. The manual has a row for each name.</summary>
/// <param name="MayHold">Whether an approved call may be left without a function that can run it.</param>
internal sealed record Edit(string Name, Func<Design, Random, Design> Apply, bool MayHold = false)
{
    public static IReadOnlyList<Edit> All { get; } =
    [
        OfMember("reword instructions", (member, _) => member with { Instructions = $"{member.Instructions} Be kind." }),
        OfMember("change the model", (member, _) => member with { IsForgetful = !member.IsForgetful }),
        OfMember("add middleware", (member, random) => member with { HasMiddleware = true, DropsOptions = random.Next(2) == 0 }),
        new("add memory", (design, _) => design with { HasMemory = true }),
        OfTool("add or remove a rule or an approval", (tool, random) => tool with { Guard = tool.Guard == Guard.None ? Guard.Rule : Guard.None }),

        OfMember("add a tool", (member, random) => member with { Tools = member.Tools.Add(new Tool($"new{random.Next()}", Guard.None)) }),
        OfMember("reorder tools", (member, _) => member with { Tools = member.Tools.Reverse() }),
        new("move a tool of a local member to another one", MoveTool),
        OfTool("rename a tool with `FormerlyNamed`", (tool, _) => tool with { Name = $"{tool.Name}x", FormerNames = [tool.Name, .. tool.FormerNames] }),
        OfTool("rename a tool without it", (tool, _) => tool with { Name = $"{tool.Name}y" }, mayHold: true),
        OfMember("remove a tool", (member, random) => member with { Tools = Remove(member.Tools, random) }, mayHold: true),

        OfTool("add an optional parameter", (tool, _) => tool with { Parameters = tool.Parameters.Add($"extra{tool.Parameters.Count}?") }),
        OfTool("reorder parameters", (tool, _) => tool with { Parameters = tool.Parameters.Reverse() }),
        OfTool("remove a parameter", (tool, _) => tool with { Parameters = tool.Parameters.Remove("note?") }, mayHold: true),
        OfTool("add a required parameter", (tool, _) => tool with { Parameters = tool.Parameters.Add($"must{tool.Parameters.Count}") }, mayHold: true),
        OfTool("rename a parameter", (tool, _) => tool with { Parameters = tool.Parameters.ConvertAll(name => name.Replace("job", "jobs")) }, mayHold: true),

        OfTool("change a default value", (tool, _) => tool with { Order = typeof(Orders.WithOtherDefaults), Currency = "EUR" }),
        OfTool("add an optional field to a record", (tool, _) => tool with { Order = typeof(Orders.WithOptionalField) }),
        OfTool("rename a field of a record", (tool, _) => tool with { Order = typeof(Orders.WithRenamedField) }, mayHold: true),
        OfTool("rename a field in a list", (tool, _) => tool with { Order = typeof(Orders.WithRenamedLine) }, mayHold: true),
        OfTool("rename a value of an enum", (tool, _) => tool with { Order = typeof(Orders.WithRenamedKind) }, mayHold: true),

        new("add a member", AddMember),
        new("reorder members", (design, random) => design with { Members = [.. design.Members.OrderBy(_ => random.Next())] }),
        OfMember("rename a member", (member, random) => member with { Name = $"{member.Name}z", FormerNames = random.Next(2) == 0 ? [member.Name] : [] }),
        new("remove a member", (design, random) => design.Members.Count > 1 ? design with { Members = Remove(design.Members, random) } : design, MayHold: true),
        new("change an edge", (design, random) => design with { HandsBack = !design.HandsBack, ReturnsToPrevious = random.Next(2) == 0 }),
        new("change the orchestration", (design, random) => design with { Pattern = (Pattern)random.Next(1, 5) }),
        new("turn an agent into a team, or back", (design, _) =>
            design with { Pattern = design.Pattern == Pattern.Single ? Pattern.Handoff : Pattern.Single }),
        OfMember("make a member keyed, or local", (member, _) => member with { IsKeyed = !member.IsKeyed }),
    ];

    private static Edit OfMember(string name, Func<Member, Random, Member> change, bool mayHold = false) => new(
        name,
        (design, random) => random.Pick(design.Members) is var member
            ? design with { Members = design.Members.Replace(member, change(member, random)) }
            : design,
        mayHold);

    private static Edit OfTool(string name, Func<Tool, Random, Tool> change, bool mayHold = false) => OfMember(
        name,
        (member, random) => member.Tools.Count > 0 && random.Pick(member.Tools) is var tool
            ? member with { Tools = member.Tools.Replace(tool, change(tool, random)) }
            : member,
        mayHold);

    private static ImmutableList<T> Remove<T>(ImmutableList<T> items, Random random) =>
        items.Count == 0 ? items : items.RemoveAt(random.Next(items.Count));

    private static Design AddMember(Design design, Random random)
    {
        var number = Enumerable.Range(3, Assistant.MaxMembers - 3).FirstOrDefault(one => !design.Members.Exists(member => member.Id == $"member{one}"));
        return number == 0 ? design : design with { Members = design.Members.Insert(random.Next(design.Members.Count + 1), CreateMember(number, random)) };
    }

    /// <summary>A keyed member is an agent of its own, for which a tool that moves away is removed.</summary>
    private static Design MoveTool(Design design, Random random)
    {
        var (source, target) = (random.Pick(design.Members), random.Pick(design.Members));
        if (source == target || source.IsKeyed || source.Tools.Count == 0) return design;
        var tool = random.Pick(source.Tools);
        return design with
        {
            Members = design.Members.Replace(source, source with { Tools = source.Tools.Remove(tool) })
                .Replace(target, target with { Tools = target.Tools.Add(tool) }),
        };
    }
}
