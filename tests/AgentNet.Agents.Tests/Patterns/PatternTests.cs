using AgentNet.Common;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

#pragma warning disable MAAI001, MAAIW001, MEAI001 // Several patterns are marked as experimental.

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>Compares agents in a node with the same agents under Agent Framework alone. docs/ai/teams.md lists the patterns.</summary>
public sealed class PatternTests(PatternNode node) : IClassFixture<PatternNode>
{
    private const string MemberApproval = "approval of a member";

    private static readonly string[] Parallel = ["parallel calls", "concurrent"];

    private static readonly Dictionary<string, Func<Trial, AIAgent>> Patterns = new()
    {
        ["functions"] = t => t.Model("desk", "clean, heat", "break").AsAIAgent(tools: [t.Function("clean"), t.Function("heat"), Throwing(t)]),
        ["own invoker"] = t => WithLoop(t, loop => loop.FunctionInvoker = async (call, stop) =>
            call.Function.Name == "heat" ? "Not in summer." : await call.Function.InvokeAsync(call.Arguments, stop)),
        ["limit of iterations"] = t => WithLoop(t, loop => loop.MaximumIterationsPerRequest = 1),
        ["parallel calls"] = t => t.Model("desk", "clean, heat").AsAIAgent(
            new ChatClientAgentOptions { AllowConcurrentInvocation = true, ChatOptions = new() { Tools = [t.Function("clean"), t.Function("heat")] } }),
        ["terminate"] = t => Sequence(t.Agent("desk", Terminating(t), t.Function("heat")), t.Agent("porter")),
        ["function middleware"] = t => t.Agent("desk", t.Approved("clean")).AsBuilder()
            .Use(async (_, call, next, stop) => $"checked {await next(call, stop)}").Build(),
        ["second run"] = t => t.Agent("desk", t.Function("clean")).AsBuilder().Use(
            async (messages, session, options, inner, stop) =>
                await inner.RunAsync($"Shorten {await inner.RunAsync(messages, session, options, stop)}", session, options, stop),
            null).Build(),
        ["state and approval"] = t => t.Agent(
            "desk",
            AIFunctionFactory.Create((string room) => State.SetValue("room", room), "reserve"),
            new ApprovalRequiredAIFunction(AIFunctionFactory.Create(() => t.DoAsync($"bill {State.GetValue<string>("room")}"), "bill"))),
        ["approval rules"] = t => t.Agent("desk", t.Approved("clean"), t.Approved("bill")).AsBuilder()
            .UseToolApproval(new() { AutoApprovalRules = [rule => new(rule.FunctionCallContent.Name == "clean")] }).Build(),
        ["todos"] = t => t.Model("desk", """todos_add {"todos":[{"title":"towels"}]}""", "todos_get_all {}")
            .AsAIAgent(new ChatClientAgentOptions { AIContextProviders = [new TodoProvider()] }),
        ["history for each request"] = t => t.Model("desk", "clean", "bill").AsAIAgent(new ChatClientAgentOptions
        {
            RequirePerServiceCallChatHistoryPersistence = true, ChatOptions = new() { Tools = [t.Function("clean"), t.Approved("bill")] },
        }),
        ["agent as tool"] = t => Delegating(t, t.Agent("service", t.Function("clean"))),
        ["team as tool"] = t => Delegating(t, AgentWorkflowBuilder.BuildSequential(Staff(t)).AsAIAgent(name: "service")),
        ["sequential"] = t => Sequence(t.Agent("cashier", t.Function("bill")), t.Agent("maid", t.Function("clean"), Throwing(t))),

        // After such an approval the framework alone runs the first member again. So the comparison is with a team that needs none.
        [MemberApproval] = t => Sequence(Staff(t)[0], t.Agent("cashier", TaskContext.Current is null ? t.Function("bill") : t.Approved("bill"))),
        ["concurrent"] = t => AgentWorkflowBuilder.BuildConcurrent(Staff(t)).AsAIAgent(),
        ["handoff"] = t => Handoff(t.Model("desk", "handoff_to_1 {}").AsAIAgent(name: "desk"), t.Agent("cashier", t.Function("refund"))),
        ["group chat"] = t => AgentWorkflowBuilder
            .CreateGroupChatBuilderWith(members => new RoundRobinGroupChatManager(members) { MaximumIterationCount = 3 })
            .AddParticipants(Staff(t)).Build().AsAIAgent(),
        ["nested teams"] = t => Sequence(Sequence(Staff(t)), t.Agent("manager")),
    };

    public static TheoryData<string> Names => [.. Patterns.Keys];

    private static AgentSessionStateBag State => AIAgent.CurrentRunContext!.Session!.StateBag;

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_fault_at_any_request_or_function_changes_nothing(string pattern)
    {
        var (alone, isParallel) = (new Trial(), Parallel.Contains(pattern));
        var (answer, approvals) = await RunAloneAsync(Patterns[pattern](alone));
        alone.Log.Count.ShouldBeGreaterThan(2);

        var requests = alone.Log.Count - alone.Effects.Count();
        (await CompareAsync(Fault.None, "")).Task.Usage.Tokens.ShouldBe(requests * PlanModel.Tokens);
        foreach (var fault in (Fault[])[Fault.Crash, Fault.TooManyRequests, Fault.Sleep])
            await Task.WhenAll(alone.Log.Select(line => CompareAsync(fault, line)));

        async Task<PatternNode.Ended> CompareAsync(Fault fault, string before)
        {
            var hosted = new Trial(fault, before);
            var ended = await node.RunAsync(_ => Patterns[pattern](hosted));

            // What runs at the moment of a crash runs again.
            var log = isParallel && fault == Fault.Crash ? hosted.Log.Distinct() : hosted.Log;
            var place = $"{fault} before '{before}' {ended.Task.Problem}";
            log.ShouldBe(alone.Log, ignoreOrder: isParallel, place);
            ended.Answer.ShouldNotBeNull(place).Replace("\n", "").Split('<').ShouldBe(answer.Replace("\n", "").Split('<'), ignoreOrder: isParallel, place);
            (ended.Questions.Count, hosted.HadFault).ShouldBe((pattern == MemberApproval ? 1 : approvals, fault != Fault.None), place);
            ended.Warnings.ShouldBeEmpty(place);
            return ended;
        }
    }

    private static async Task<(string Answer, int Approvals)> RunAloneAsync(AIAgent agent)
    {
        var (session, answer, approvals) = (await agent.CreateSessionAsync(), "", 0);
        for (AIContent? next = new TextContent(PatternNode.Message); next is not null;)
        {
            ToolApprovalRequestContent? asked = null;
            await foreach (var update in agent.RunStreamingAsync(new ChatMessage(ChatRole.User, [next]), session))
            {
                answer += update.Text;
                asked = update.Contents.OfType<ToolApprovalRequestContent>().LastOrDefault() ?? asked;
            }

            if ((next = asked?.CreateResponse(approved: true)) is not null) approvals++;
        }

        return (answer, approvals);
    }

    private static AIAgent[] Staff(Trial t) => [t.Agent("maid", t.Function("clean")), t.Agent("janitor", t.Function("heat"))];

    private static AIAgent Sequence(params AIAgent[] members) =>
        AgentWorkflowBuilder.BuildSequential(members).AsAIAgent(executionEnvironment: InProcessExecution.Lockstep);

    private static AIAgent Handoff(AIAgent from, AIAgent to) => AgentWorkflowBuilder.CreateHandoffBuilderWith(from).WithHandoff(from, to).Build().AsAIAgent();

    private static ChatClientAgent Delegating(Trial t, AIAgent service) =>
        t.Model("desk", """service {"query":"Room 7"}""").AsAIAgent(tools: [service.AsAIFunction()]);

    private static ChatClientAgent WithLoop(Trial t, Action<FunctionInvokingChatClient> configure) => t.Model("desk", "clean", "heat").AsBuilder()
        .ConfigureOptions(options => options.Temperature = 0).UseFunctionInvocation(configure: configure).Build()
        .AsAIAgent(tools: [t.Function("clean"), t.Function("heat")]);

    private static AIFunction Throwing(Trial t) => AIFunctionFactory.Create(async Task () => throw new IOException(await t.DoAsync("break")), "break");

    private static AIFunction Terminating(Trial t) => AIFunctionFactory.Create(
        () =>
        {
            FunctionInvokingChatClient.CurrentContext!.Terminate = true;
            return t.DoAsync("leave");
        },
        "leave");
}
