using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Models.Answers;
using AgentNet.Models.Replays;
using AgentNet.Models.Teams;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Updates;

/// <summary>
/// The agents that can finish the calls of an earlier version: the present members, and the keyed ones that this program
/// has. A call runs through such an agent, so that it passes its middleware.
/// </summary>
internal sealed class Successors(TeamMembers members, ModelHost host, AgentTools tools, ChatInput input, TaskContext context)
{
    private List<(string Name, AIAgent Agent)> All => field ??= [.. members.Direct.SelectMany(member => Open(member, depth: 0))];

    /// <summary>Returns the name that a function has now, or null if no known agent has it.</summary>
    public string? FindPresentName(string function) => All.Select(one => FindTool(one.Agent, function)?.Name).FirstOrDefault(name => name is not null);

    /// <summary>Whether a sub-task is a run of a present keyed member, whose key is the name of its agent or its capability.</summary>
    public bool IsOfMember(TaskRequest run) =>
        members.Direct.Exists(member => member.IsKeyed && (member.Name == run.Capability || member.Name == AgentId.PoolOf(run.Agent)));

    /// <summary>Whether a member has lost the tool of an open call to another one. A replay would not find it.</summary>
    public async Task<bool> HasMovedToolAsync(int generation)
    {
        if (members.Shape == "" || !context.MayHaveRunBefore) return false;
        foreach (var (prefix, name) in context.Models.Names.ListDirect(generation))
        {
            if (members.FindDirect(name) is not { } member) continue;
            var open = (await ReadCallsAsync(prefix)).Where(call => call.IsOpen);
            if (open.Any(call => FindTool(member.Agent, call.Name) is null && FindPresentName(call.Name) is not null)) return true;
        }

        return false;
    }

    /// <summary>Gives the stored answers of a run to the agent that fits it best.</summary>
    /// <param name="capabilities">Those that the answer has called. They may have been tools of the run.</param>
    public async Task ResumeAsync(ResumedRun run, List<string> capabilities)
    {
        var calls = await ReadCallsAsync(run.Prefix);
        if (calls.Count == 0) return;

        var namesake = members.FindDirect(run.Member)?.Name ?? (run.Member == "" && All is [var only] ? only.Name : null);
        var agent = All.Where(one => Rate(one) > 0).OrderByDescending(Rate).FirstOrDefault().Agent ?? CreateStandIn();
        var chat = new ChatOptions { Tools = [.. (await tools.DescribeAsync(capabilities, context)).Where(tool => FindTool(agent, tool.Name) is null)] };
        var options = new ChatClientAgentRunOptions(chat) { ChatClientFactory = run.Member == "" ? host.BeginRun : null };

        ResumedRun.Current = run;
        try
        {
            var session = await agent.CreateSessionAsync(context.CancellationToken);

            // The transcript has these messages already.
            await foreach (var _ in new AgentStream(agent, host, context).RunAsync(input.Messages, session, options)) continue;
        }
        catch (ResumedRun.EndException)
        {
            context.Models.ThrowIfFailed();
        }

        // The tools of a provider are not listed, so the name counts too.
        int Rate((string Name, AIAgent Agent) one) => (one.Name == namesake ? 2 : 0)
            + calls.Max(call => FindTool(one.Agent, call.Name) is null ? 0 : call.IsOpen ? 4 : 1);
    }

    private static ChatClientAgent CreateStandIn()
    {
        var agent = new NoModel().AsAIAgent();
        DurableChatClient.InsertInto(agent.ChatClient);
        return agent;
    }

    private AITool? FindTool(AIAgent agent, string name) => agent.GetService<ChatOptions>()?.Tools?
        .FirstOrDefault(tool => tool.Name == name || RenamedFunction.OtherNamesOf(tool, context.TaskHistory).Contains(name));

    private IEnumerable<(string Name, AIAgent Agent)> Open(DirectMember member, int depth)
    {
        if (member.Agent is ChatClientAgent) return [(member.Name, member.Layered)];

        // Keyed teams may be members of each other.
        var added = member.IsKeyed && depth < 3 ? host.Services.GetServices<ReplayableAgent>().FirstOrDefault(one => one.Name == member.Name) : null;
        return added is null
            ? []
            : TeamMembers.Of(added.Create(host.Services)).Direct.SelectMany(inner => Open(inner, depth + 1)).Select(one => (member.Name, one.Agent));
    }

    private async Task<List<(string Name, bool IsOpen)>> ReadCallsAsync(string prefix)
    {
        List<(string Name, bool IsOpen)> calls = [];
        for (var number = 1; await context.Steps.FindAsync(RunNames.StepOf(prefix, number)) is { } answer; number++)
        {
            foreach (var (index, call) in ModelCall.FindAll(answer.Deserialize<ChatResponse>(ChatInput.Json)!).Index())
            {
                var step = ModelCall.StepOf(prefix, number, index);
                var isOpen = context.TaskHistory.Expects(step) && !context.TaskHistory.HasValue(Slots.OfStep(step));
                if (!Handoffs.Is(call.Name)) calls.Add((call.Name, isOpen));
            }
        }

        return calls;
    }

    /// <summary>The client of an agent without tools, which gets only stored answers.</summary>
    private sealed class NoModel : IChatClient
    {
        public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
            throw new ResumedRun.EndException();

        public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) => throw new ResumedRun.EndException();

        public object? GetService(Type serviceType, object? serviceKey = null) => null;

        public void Dispose()
        {
        }
    }
}
