using AgentNet.AI.Exchanges.Files;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>The capability that answers messages to a name: that of an agent with one capability, or of the capability itself.</summary>
internal sealed record ChatTarget(string Name, AgentDescriptor Agent, Capability Capability)
{
    public static ChatTarget Of(string name, AgentDescriptor? agent)
    {
        if (agent is null) throw new AgentNetException("unknown-agent", $"There is no agent '{name}'. See `agentnet agents`.");

        var offered = OfferedAs(name, agent);
        return offered is [var capability] ? new ChatTarget(name, agent, capability) : throw new AgentNetException(
            "invalid-request", $"{name} has several capabilities. Use one of {string.Join(", ", offered.Select(one => one.Name))} as the key of the agent.");
    }

    public static IReadOnlyList<Capability> OfferedAs(string name, AgentDescriptor agent) =>
        agent.Capabilities.FirstOrDefault(capability => capability.Name == name) is { } named ? [named] : agent.Capabilities;

    /// <param name="thread">The name of the conversation, or null for none.</param>
    /// <param name="sendsMessages">Whether the input keeps its messages. Otherwise it is their text, and files are refused.</param>
    public NewExchange CreateRequest(ChatInput input, string? thread, bool sendsMessages)
    {
        input = input with { Messages = [.. input.Messages.Select(message => FileRules.Recognize(message, Capability))] };
        FileRules.Check(input.Messages, Capability);
        if (!sendsMessages && input.Messages.Any(message => message.Contents.Any(content => content is DataContent or UriContent or HostedFileContent)))
            throw new AgentNetException("file-unsupported", "This agent cannot read files. Send only text.");

        var request = new TaskRequest
        {
            Capability = Capability.Name,
            Input = sendsMessages
                ? (input with { Messages = [.. input.Messages.Select(WithoutFiles)] }).ToPayload()
                : PayloadStore.ToInline(input.ToInput(Capability.InputSchema)),
            Agent = thread is not null ? $"{Agent.Name}@{thread}" : Agent.Name == Name ? Name : "",
        };
        return new NewExchange(request, input);
    }

    private static ChatMessage WithoutFiles(ChatMessage message)
    {
        var text = message.Clone();
        text.Contents = [.. message.Contents.Where(content => content is not DataContent)];
        return text;
    }
}
