using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.AI.Traces;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Replays;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Replays;

/// <summary>
/// Finds the part of a client that only talks to the model. Declarations alone are not safe: Agent Framework gives the real functions of an agent to
/// its FunctionInvokingChatClient, which runs them when a model calls one that the request does not list.
/// </summary>
internal static class PlainClient
{
    /// <summary>Returns a counted client without the layers that run functions, and without those of Agent Framework, which store histories.</summary>
    public static IChatClient Of(IChatClient client)
    {
        var plain = client;
        while (IsOfFramework(plain) || plain is DurableChatClient or TracedChatClient || plain.GetService<FunctionInvokingChatClient>() is not null)
        {
            // Another layer may do what the request must not go without, such as removing personal data.
            plain = plain is DelegatingChatClient layer && (IsOfFramework(layer) || IsDispensable(layer))
                ? FrameworkInternals.InnerOf(layer)
                : throw new NotReplayableException(
                    $"The client of the model has {plain.GetType().Name} around a layer that runs functions. Put UseFunctionInvocation first, or remove it.");
        }

        if (client.GetService<ModelOptions>() is { } settings && plain.GetService<ModelOptions>() is null)
            plain = new ConfiguredModel(plain, settings, client.GetRequiredService<ContextWindow>(), ownsClient: false);
        return new MeteredChatClient(AnswerReader.Over(plain), client.GetService<MeteredChatClient>()?.Entry, ownsClient: false);
    }

    private static bool IsOfFramework(IChatClient client) => client.GetType().Assembly == typeof(ChatClientAgent).Assembly;

    private static bool IsDispensable(IChatClient layer) =>
        layer is FunctionInvokingChatClient or MeteredChatClient or ConfiguredModel or LoggingChatClient or OpenTelemetryChatClient or TracedChatClient;
}
