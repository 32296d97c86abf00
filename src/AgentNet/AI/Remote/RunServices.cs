using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Runs;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Remote;

/// <summary>What a <see cref="NetworkAgent"/> needs to send more than text, and cannot take in its public constructor.</summary>
internal sealed class RunServices(string name, CallerRunServices runs, AgentLookup agents, StoreFormat format, ILogger<NetworkAgent> logger)
{
    public ExchangeClient Exchanges => runs.Exchanges;

    public CallerRunServices Runs => runs;

    /// <summary>Whether the current code gets what a local agent would return.</summary>
    public bool ActsLocal => AgentContext.Ambient is null && runs.Tasks.Options.Has(Change.KeyedAgentsActLocal);

    // ChatClientAgentRunOptions is in a package that this library does not need otherwise.
    public static ChatOptions? ChatOptionsOf(AgentRunOptions? run) => run?.GetType().GetProperty("ChatOptions")?.GetValue(run) as ChatOptions;

    /// <summary>Whether options have functions or factories, which cannot go to another node.</summary>
    public static bool HasCode(AgentRunOptions? run) => run?.GetType().GetProperty("ChatClientFactory")?.GetValue(run) is not null
        || (ChatOptionsOf(run) is { } chat
            && (chat.RawRepresentationFactory is not null || chat.Tools?.Any(tool => tool is AIFunction or not AIFunctionDeclaration) == true));

    public bool IsWorker(AgentDescriptor agent) => agents.IsWorker(agent);

    /// <summary>Adds the options that can go to another node, and logs a warning about the others.</summary>
    public ChatInput AddOptions(ChatInput input, AgentRunOptions run, Capability capability)
    {
        var options = ChatOptionsOf(run)?.Clone();
        List<ChatInput.Tool> tools = [.. (options?.Tools ?? []).OfType<AIFunctionDeclaration>().Where(tool => tool is not AIFunction)
            .Select(tool => new ChatInput.Tool(tool.Name, tool.Description, tool.JsonSchema))];
        if (HasCode(run))
            logger.LogWarning("The functions and factories in the options of a run cannot reach {Agent}. Give them to that agent where it is added.", name);
        if (!capability.TakesMessages)
        {
            if (options is not null) logger.LogWarning("{Agent} gets only text, so the chat options of its run have no effect, and it cannot hand off.", name);
            return input;
        }

        if (tools.Count > 0 && !format.TryUse(Feature.DeclaredTools))
        {
            logger.LogWarning("{Agent} gets no declarations of tools and cannot hand off while an earlier version runs. Update all nodes.", name);
            tools.Clear();
        }

        if (run.ResponseFormat is not null) (options ??= new ChatOptions()).ResponseFormat = run.ResponseFormat;
        foreach (var (key, value) in run.AdditionalProperties ?? []) ((options ??= new ChatOptions()).AdditionalProperties ??= [])[key] = value;
        foreach (var (key, value) in options?.AdditionalProperties?.ToList() ?? [])
            if (value is JsonElement { ValueKind: JsonValueKind.Undefined }) options!.AdditionalProperties!.Remove(key);
        return input with { Options = options, Tools = tools.Count > 0 ? tools : null };
    }
}
