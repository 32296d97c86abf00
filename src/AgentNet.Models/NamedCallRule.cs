using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Models;

/// <summary>The rule that the settings Ask, AskAfterUntrusted and Refuse of an agent stand for.</summary>
internal static class NamedCallRule
{
    /// <summary>Returns null if the agent has none of them.</summary>
    /// <exception cref="ArgumentException">A name matches no tool, or the approver is unknown.</exception>
    public static CallRule? Of(string agent, ModelAgentOptions options)
    {
        // A misspelled name would leave its tool unguarded.
        string[] names = [.. options.Ask, .. options.AskAfterUntrusted, .. options.Refuse];
        if (names.FirstOrDefault(name => !options.Tools.Any(tool => CallRule.Matches(name, tool))) is { } unknown)
            throw new ArgumentException($"Ask, AskAfterUntrusted or Refuse has '{unknown}', which is none of its Tools: {string.Join(", ", options.Tools)}.");

        var approver = ReadApprover(options.Approver);
        var refuse = CallVerdict.Refuse("This agent may not use it.");
        return names is [] ? null : new CallRule(call => Task.FromResult(Decide(call)), options.ReportOnly, agent);

        CallVerdict Decide(PendingCall call) => options.Refuse.Any(name => CallRule.Matches(name, call.Tool))
            ? refuse
            : CallRule.AskAfterUntrusted(call, approver, options.AskAfterUntrusted)
                .Combine(options.Ask.Any(name => CallRule.Matches(name, call.Tool)) ? CallVerdict.Ask(approver) : CallVerdict.Allow);
    }

    /// <summary>Refuses these settings for an agent from code, whose tools they would seem to guard.</summary>
    public static void CheckNone(string agent, IConfiguration configuration)
    {
        string[] names = [nameof(ModelAgentOptions.Ask), nameof(ModelAgentOptions.AskAfterUntrusted), nameof(ModelAgentOptions.Refuse)];
        if (names.Select(name => configuration.GetSection($"{ModelAgentOptions.Section}:{agent}:{name}")).FirstOrDefault(one => one.Exists()) is not { } set)
            return;

        throw new AgentNetException("invalid-setting", $"{set.Path} has no effect, since '{agent}' is added in code. Use AddCallRule or AskAfterUntrusted.");
    }

    private static Addressee? ReadApprover(string text) => text switch
    {
        "" => null,
        TaskRequest.ToPerson => Addressee.Person,
        _ when text.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal) => Addressee.Role(text[TaskRequest.ToRole.Length..]),
        _ => throw new ArgumentException($"Approver is '{text}'. Write person, or a role as in role:staff."),
    };
}
