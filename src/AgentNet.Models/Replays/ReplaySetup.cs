using AgentNet.Agents;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Messages;
using AgentNet.Models.Teams;
using AgentNet.People;
using AgentNet.ReadyAgents.Replays;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Replays;

/// <summary>Chooses the client and the options for the replay of one task. It may create the agent to read them, but never runs it.</summary>
internal sealed class ReplaySetup(ReplayPlan plan, ReplayableAgent source, IServiceProvider services)
{
    private AIAgent Agent => field ??= CreateAgent();

    /// <summary>Refuses a plan that changes the prompt of one agent, for a task with several.</summary>
    public void Check(IReadOnlyList<Recording> runs)
    {
        if (plan.UsesCurrentBuild && runs.Any(run => run.Member is not null))
            throw new NotReplayableException("Its team adds to the prompts of its members, and is not run. Leave out Build.");
        if (plan.Instructions is not null && runs.DistinctBy(run => run.Member).Count() > 1)
            throw new NotReplayableException("The members of its team have instructions of their own. Leave out Instructions.");
    }

    /// <param name="member">Null for the agent itself.</param>
    public IChatClient GetClient(string? member)
    {
        var client = plan.Model is { } key
            ? services.GetKeyedService<IChatClient>(key) ?? services.GetRequiredService<IChatClient>()
            : (member is null ? Agent : FindMember(member)).GetService<IChatClient>()
                ?? throw new NotReplayableException("Its agent has no IChatClient. Name a model with --set Model=NAME.");
        return PlainClient.Of(client);
    }

    /// <summary>Returns options whose tools are only names and schemas, without code.</summary>
    public async Task<ChatOptions> GetOptionsAsync(ChatOptions recorded, TaskRequest original, CancellationToken cancellationToken)
    {
        var options = plan.UsesCurrentBuild ? await ReadBuildAsync(recorded, original, cancellationToken) : recorded.Clone();
        options.Instructions = plan.Instructions ?? options.Instructions;
        if (plan.Model is not null) options.ModelId = null;
        return options;
    }

    private AIAgent FindMember(string name)
    {
        var members = TeamMembers.Of(Agent).ByName;
        return members.GetValueOrDefault(name) ?? members.FirstOrDefault(member => Recording.IsNumbered(name, member.Key)).Value
            ?? throw new NotReplayableException($"Its team has no member '{name}' now. Name a model with --set Model=NAME.");
    }

    private AIAgent CreateAgent()
    {
        try
        {
            return source.Create(services);
        }
        catch (Exception error)
        {
            throw new NotReplayableException($"Its agent cannot be created: {error.Message}");
        }
    }

    private async Task<ChatOptions> ReadBuildAsync(ChatOptions recorded, TaskRequest original, CancellationToken cancellationToken)
    {
        if (Agent.GetService<ChatClientAgent>() is not { AIContextProviders: null or [] } agent)
            throw new NotReplayableException("Code such as context providers makes its prompt, and is not run. Set Instructions instead of Build.");

        var options = agent.GetService<ChatOptions>()?.Clone() ?? new ChatOptions();
        var agents = services.GetRequiredService<AgentClient>();
        List<AITool> tools = [];
        foreach (var name in source.Tools.Distinct().Where(name => original.May?.Names.Contains(name) != false && MayUse(name)))
        {
            var offered = name == Question.Capability ? Question.Offer
                : (await agents.DescribeAsync(name, cancellationToken))?.Capabilities.FirstOrDefault(one => one.Name == name)
                ?? throw new NotReplayableException($"No agent offers its tool '{name}'.");

            // Only its name and schema are read, so it needs no context.
            tools.Add(new NetworkFunction(offered, null!, null!));
        }

        tools.AddRange(options.Tools?.Where(tool => MayUse(tool.Name)) ?? []);
        options.Tools = tools.Count == 0 ? null : [.. FittedFunction.Fit(tools).Select(Declare)];

        // The caller of the task has chosen these.
        options.ResponseFormat = recorded.ResponseFormat ?? options.ResponseFormat;
        options.ToolMode = recorded.ToolMode ?? options.ToolMode;

        // Through these, the provider could run tools or change a conversation.
        options.RawRepresentationFactory = null;
        options.ConversationId = null;
        return options;

        bool MayUse(string name) => original.Only?.Names.Contains(name) != false;

        static AITool Declare(AITool tool) => tool is AIFunctionDeclaration function
            ? AIFunctionFactory.CreateDeclaration(function.Name, function.Description, function.JsonSchema)
            : throw Recording.RefuseHosted(tool.Name);
    }
}
