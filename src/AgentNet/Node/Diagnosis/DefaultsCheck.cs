using AgentNet.Common.Compatibility;
using AgentNet.Diagnosis;

namespace AgentNet.Node.Diagnosis;

/// <summary>Reports a program that names no defaults or earlier ones, or whose configuration overrides those in its code.</summary>
internal sealed class DefaultsCheck(AgentNetOptions options, ILogger<DefaultsCheck> logger, DefaultSettings.InCode? inCode = null)
{
    private const string Check = "defaults";

    /// <param name="defaults">Those that the program has got.</param>
    /// <param name="missing">The changes that it lacks; empty if they are unknown.</param>
    public static Finding DescribeUnnamed(string defaults, IEnumerable<Change> missing) => new(
        "defaults-unnamed", Check, FindingLevel.Warning, "",
        $"The program names no defaults, so it has those of {defaults}",
        $"To keep this behaviour, write builder.AddAgentNet(defaults: \"{defaults}\", ...), or set {DefaultSettings.Key}={defaults}. "
        + Advise(missing));

    public Finding? Find() => FindUnintended() ?? (options.MissingChanges.Any(change => change.Risk is not null)
        ? new Finding(
            "defaults-earlier", Check, FindingLevel.Hint, "",
            $"The program has the defaults of {options.DefaultsInUse}", Advise(options.MissingChanges))
        : null);

    public void Log()
    {
        if (FindUnintended() is not { } finding) return;

        var level = finding.Level == FindingLevel.Hint ? LogLevel.Information : LogLevel.Warning;
        if (logger.IsEnabled(level)) logger.Log(level, "{Summary}. {Detail}", finding.Summary, finding.Detail);
    }

    private static string Advise(IEnumerable<Change> missing)
    {
        var risks = string.Join("; ", missing.Select(change => change.Risk).OfType<string>());
        return (risks == "" ? "" : $"With these defaults, {risks}. ")
            + $"For all safeguards, name {DefaultSettings.Newest} in a later deployment. See docs/releases/defaults.md.";
    }

    private Finding? FindUnintended()
    {
        if (inCode is not null && inCode.Release != options.Defaults)
        {
            // The code may rely on a protection that the earlier defaults lack.
            var level = Change.All.Any(change => change.IsIn(inCode.Release) && !options.Has(change)) ? FindingLevel.Warning : FindingLevel.Hint;
            return new Finding(
                "defaults-overridden", Check, level, "", $"The program has the defaults of {options.Defaults}",
                $"The setting {DefaultSettings.Key} overrides {inCode.Release}, which its code names.");
        }

        // The nodes of `agentnet dev` and `agentnet run` have no program to which a user could add a line.
        return options.NamesDefaults || options.IsForDevelopment ? null : DescribeUnnamed(options.DefaultsInUse, options.MissingChanges);
    }
}
