using System.CommandLine;
using AgentNet.Common;
using AgentNet.Gateway.Agents;
using AgentNet.People;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>The option --only, which limits what agents may use for a task.</summary>
internal static class OnlyOption
{
    private const int MaxNames = 1000;

    public static Option<string[]> Create() => new("--only")
    {
        HelpName = "NAMES",
        Description = "The only capabilities that agents may use for this, such as search.query,calculate; may be repeated. With \"\" they may use none",
    };

    /// <summary>Returns null without the option, which allows everything.</summary>
    public static IReadOnlyList<string>? Read(CommandContext context, Option<string[]> option) =>
        context.Get(option) is { Length: > 0 } typed ? [.. typed.SelectMany(names => names.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)).Distinct()] : null;

    /// <summary>Reads the names, and warns about those that no agent offers.</summary>
    public static async Task<IReadOnlyList<string>?> ReadAsync(CommandContext context, Option<string[]> option)
    {
        var only = Read(context, option);
        await CheckAsync(context, only);
        return only;
    }

    /// <summary>Warns about names that no agent offers. They are no error, since an agent may have a function of its own with this name.</summary>
    public static async Task CheckAsync(CommandContext context, IReadOnlyList<string>? only)
    {
        if (only is null or []) return;

        var page = await context.GetAsync<CapabilityPageResource>("/v1/capabilities", ("pageSize", $"{MaxNames}"));
        var known = page.Capabilities.Select(capability => capability.Name).Append(Question.Capability).ToList();
        if (page.NextPageToken is not null) return;

        foreach (var name in only.Except(known)) context.Tell($"--only: no agent offers '{name}', unless as a function of its own{NearestName.Suggest(name, known)}");
    }
}
