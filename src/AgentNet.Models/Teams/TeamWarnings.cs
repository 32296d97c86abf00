using System.Collections.Concurrent;
using AgentNet.AI.Requests;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Compaction;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Teams;

/// <summary>Names what a hosted agent loses in a replay or an update, once on each node.</summary>
internal sealed class TeamWarnings(ILogger<TeamWarnings> logger)
{
    private static readonly Type InlineMiddleware = typeof(AIAgentBuilder).Assembly.GetType("Microsoft.Agents.AI.AnonymousDelegatingAIAgent") ?? typeof(void);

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

    /// <summary>An application's middleware often saves or counts messages, and was written for a run that happens once.</summary>
    public void CheckMiddleware(string name, AIAgent agent)
    {
        var hasOwn = agent is DelegatingAIAgent && (!FrameworkInternals.IsOfFramework(agent.GetType()) || agent.GetService(InlineMiddleware) is not null);
        if (!hasOwn || !_checked.TryAdd($"{name} middleware", true)) return;

        logger.LogWarning(
            "{Agent} (not-durable): its middleware runs again after a crash or a wait. If that saves anything, do so after the inner agent has "
            + "answered, or add the middleware where the agent is called. See docs/reference/semantics/callers.md.",
            name);
    }

    /// <param name="lost">What a conversation cannot keep.</param>
    public void NoteRebuilt(string name, string lost)
    {
        if (!_checked.TryAdd($"{name} {lost}", true)) return;
        logger.LogWarning(
            "{Agent} ({Code}): the agent has changed, so its earlier threads go on from their messages. Not carried over: {Lost}. "
            + "See docs/ai/updates.md.",
            name,
            "session-rebuilt",
            lost);
    }

    private static bool MayHaveOwnStore(object? provider) => provider is not
        (null or InMemoryChatHistoryProvider or TodoProvider or AgentModeProvider or CompactionProvider or AgentSkillsProvider or BackgroundAgentsProvider);
}
