using System.Collections.Concurrent;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Compaction;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Teams;

/// <summary>Names what a hosted agent loses in a replay or an update, once on each node.</summary>
internal sealed class TeamWarnings(ILogger<TeamWarnings> logger)
{
    private readonly ConcurrentDictionary<string, bool> _checked = [];

    public void Check(string name, AIAgent agent, AIAgentOptions settings, TeamMembers members)
    {
        if (!_checked.TryAdd(name, true)) return;

        foreach (var owner in members.OwnersOfPlainClients)
        {
            logger.LogWarning(
                "{Agent} (not-durable): {Owner} has a chat client whose requests are not counted, and are sent again after a crash or a sleep. "
                + "Give it chatClient.AsDurable().",
                name,
                owner.Name);
        }

        var providers = members.ByName.Values.OfType<ChatClientAgent>()
            .SelectMany(member => (object?[])[member.ChatHistoryProvider, .. member.AIContextProviders ?? []]);
        foreach (var provider in providers.Where(MayHaveOwnStore).Select(provider => provider!.GetType().Name).Distinct())
        {
            logger.LogWarning(
                "{Agent} (not-durable): {Provider} runs again after a crash or a sleep. That is harmless if it only reads. If it writes to a store of "
                + "its own, do that in context.Steps.EachAsync. See docs/ai/teams.md.",
                name,
                provider);
        }

        if (settings.Tools.Length > 0 && agent.GetService<WorkflowAgentMetadata>() is not null)
            logger.LogWarning("{Agent} is a workflow, which passes no Tools to its members. Give a member the keyed AIAgent's AsAIFunction().", name);
    }

    /// <param name="lost">What a conversation cannot keep.</param>
    public void NoteRebuilt(string name, string lost)
    {
        if (!_checked.TryAdd($"{name} {lost}", true)) return;
        logger.LogWarning(
            "{Agent} ({Code}): the agent has changed, so its earlier conversations go on from their messages. Not carried over: {Lost}. "
            + "See docs/ai/updates.md.",
            name,
            "session-rebuilt",
            lost);
    }

    private static bool MayHaveOwnStore(object? provider) => provider is not
        (null or InMemoryChatHistoryProvider or TodoProvider or AgentModeProvider or CompactionProvider or AgentSkillsProvider or BackgroundAgentsProvider);
}
