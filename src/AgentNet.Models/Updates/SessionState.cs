using System.Diagnostics;
using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Durable;
using AgentNet.Durable.Replay;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Updates;

/// <summary>The values that context providers keep in a session. The framework reads each one only when code asks for it, as the type of that code.</summary>
internal static class SessionState
{
    /// <summary>Whether a stored value does not fit its type. The exception of the framework differs from other ones only by where it was thrown.</summary>
    public static bool IsUnreadable(Exception error) => TaskHistory.CausesOf(error).OfType<JsonException>()
        .SelectMany(cause => new StackTrace(cause).GetFrames())
        .Any(frame => frame.GetMethod()?.DeclaringType is { } type && type.Assembly == typeof(AgentSessionStateBag).Assembly
            && type.Name.StartsWith(nameof(AgentSessionStateBag), StringComparison.Ordinal));

    /// <summary>Lets the providers of a thread read their values, as its next message would. Used in the check before a deployment.</summary>
    public static async Task ExamineAsync(AIAgent agent, TeamMembers members, AgentSession session, DryRun dry, TaskContext context)
    {
        if (session is not ChatClientAgentSession)
        {
            if (members.ByName.Values.Any(member => member.GetService<ChatClientAgent>()?.AIContextProviders is [_, ..]))
                dry.Unexamined = "The context providers of a team's members do not run in a check. A session that they cannot read is rebuilt.";
            return;
        }

        var own = agent.GetService<ChatClientAgent>();
        if (!FrameworkInternals.ValuesOf(session.StateBag).Keys.Cast<string>().Except(own?.ChatHistoryProvider?.StateKeys ?? []).Any()) return;

        // From here on, an effect that the check refuses says nothing about the build.
        dry.Unexamined = "The session has values that no context provider has read in the check. A session that cannot be read is rebuilt.";
        if (own?.AIContextProviders is not [_, ..] providers) return;

        try
        {
            var given = new AIContext { Messages = [new ChatMessage(ChatRole.User, "Hello")] };
#pragma warning disable MAAI001 // The constructor is experimental, and the only way to call a provider.
            foreach (var provider in providers) given = await provider.InvokingAsync(new(agent, session, given), context.CancellationToken);
#pragma warning restore MAAI001
            dry.Unexamined = null;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // A provider may need the caller, or a server that the check does not let it reach.
            context.Turn.Update.IsRebuilt |= IsUnreadable(error);
        }
    }
}
