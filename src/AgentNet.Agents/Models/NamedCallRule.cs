using AgentNet.CallRules;
using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.ReadyAgents.Models;

/// <summary>The rule that the settings Ask and Refuse of an agent stand for.</summary>
internal static class NamedCallRule
{
    /// <summary>Returns null if the agent has neither setting.</summary>
    /// <exception cref="ArgumentException">A name matches no tool, or the approver is unknown.</exception>
    public static CallRule? Of(string agent, ModelAgentOptions options)
    {
        // A misspelled name would leave its tool unguarded.
        if (options.Ask.Concat(options.Refuse).FirstOrDefault(name => !options.Tools.Any(tool => Matches(name, tool))) is { } unknown)
            throw new ArgumentException($"Ask or Refuse has '{unknown}', which is none of its Tools: {string.Join(", ", options.Tools)}.");

        var ask = CallVerdict.Ask(ReadApprover(options.Approver));
        var refuse = CallVerdict.Refuse("This agent may not use it.");
        return options is { Ask: [], Refuse: [] } ? null : new CallRule(call => Task.FromResult(Decide(call.Tool)), options.ReportOnly, agent);

        CallVerdict Decide(string tool) =>
            options.Refuse.Any(name => Matches(name, tool)) ? refuse : options.Ask.Any(name => Matches(name, tool)) ? ask : CallVerdict.Allow;
    }

    private static bool Matches(string name, string tool) => name.EndsWith('*') ? tool.StartsWith(name[..^1], StringComparison.Ordinal) : name == tool;

    private static Addressee? ReadApprover(string text) => text switch
    {
        "" => null,
        TaskRequest.ToPerson => Addressee.Person,
        _ when text.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal) => Addressee.Role(text[TaskRequest.ToRole.Length..]),
        _ => throw new ArgumentException($"Approver is '{text}'. Write person, or a role as in role:staff."),
    };
}
