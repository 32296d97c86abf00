using AgentNet.Common.Settings;
using AgentNet.Diagnosis;

namespace AgentNet.Node.Diagnosis;

/// <summary>Reports a program that names no defaults, or whose configuration overrides those in its code.</summary>
internal sealed class DefaultsCheck(
    IConfiguration configuration, AgentNetOptions options, ILogger<DefaultsCheck> logger, DefaultSettings.InCode? inCode = null)
{
    private const string Check = "defaults";

    /// <summary>The consequences that matter most, by the setting that prevents each.</summary>
    private static readonly Dictionary<string, string> Risks = new()
    {
        ["AgentNet:Tasks:PassOrigin"] = "a message can reach the data of another person",
        ["AgentNet:Tasks:WaitForModels"] = "an outage of a model fails tasks",
        ["AgentNet:Tasks:ChangedCalls"] = "a changed call repeats finished work",
    };

    /// <param name="unset">The settings that the newest defaults would change; empty if they are unknown.</param>
    public static Finding DescribeUnnamed(IReadOnlyList<string> unset)
    {
        var risks = Risks.Where(risk => unset.Contains(risk.Key)).Select(risk => risk.Value).ToList();
        var newest = DefaultSettings.Newest;
        return new Finding(
            "defaults-unnamed", Check, FindingLevel.Warning, "",
            $"The program names no defaults, so it has those of {DefaultSettings.First}",
            (risks.Count > 0 ? $"With them, {string.Join(", and ", risks)}. " : "")
            + $"Write builder.AddAgentNet(defaults: \"{newest}\", ...), or set {DefaultSettings.Key}={newest}. "
            + $"Name {DefaultSettings.First} instead to keep this behaviour. See docs/reference/configuration.md."
            + (unset.Count > 0 ? $" These settings lack their safer values: {string.Join(", ", unset)}." : ""));
    }

    public Finding? Find()
    {
        if (inCode is not null && inCode.Release != options.Defaults)
        {
            // The code may rely on a protection that the earlier defaults lack.
            var level = options.HasDefaultsOf(inCode.Release) ? FindingLevel.Hint : FindingLevel.Warning;
            return new Finding(
                "defaults-overridden", Check, level, "", $"The program has the defaults of {options.Defaults}",
                $"The setting {DefaultSettings.Key} overrides {inCode.Release}, which its code names.");
        }

        // The nodes of `agentnet dev` and `agentnet run` have no program to which a user could add a line.
        return options.NamesDefaults || options.IsForDevelopment ? null : DescribeUnnamed([.. DefaultSettings.FindUnset(configuration)]);
    }

    public void Log()
    {
        if (Find() is not { } finding) return;

        var level = finding.Level == FindingLevel.Hint ? LogLevel.Information : LogLevel.Warning;
        if (logger.IsEnabled(level)) logger.Log(level, "{Summary}. {Detail}", finding.Summary, finding.Detail);
    }
}
