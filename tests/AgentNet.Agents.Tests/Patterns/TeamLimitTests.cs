using System.Net;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Patterns;

public sealed class TeamLimitTests(PatternNode node) : IClassFixture<PatternNode>
{
    private readonly Trial _trial = new();

    [Fact]
    public async Task The_budget_holds_for_members()
    {
        AITool[] tools = [.. Enumerable.Range(1, 6).Select(floor => _trial.Function($"clean{floor}"))];

        var ended = await node.RunAsync(_ => Team(_trial.Agent("maid", tools)), task => task.Budget = new Budget { Tokens = 3000 });

        ended.Task.Problem.Code.ShouldBe("budget-exceeded");
        ended.Task.Usage.Tokens.ShouldBeInRange(2 * PlanModel.Tokens, 3 * PlanModel.Tokens);
        ended.Task.Steps.Where(step => step.Usage is not null).ShouldAllBe(step => step.Member == "maid");
    }

    [Fact]
    public async Task Members_that_run_at_once_wait_for_each_others_reservations()
    {
        var ended = await node.RunAsync(
            _ => AgentWorkflowBuilder.BuildConcurrent("abcdef".Select(name => _trial.Agent($"{name}"))).AsAIAgent(),
            task => task.Budget = new Budget { Tokens = 8000 });

        (ended.Task.State, ended.Task.Usage.Tokens).ShouldBe((TaskState.Completed, 6 * PlanModel.Tokens));
    }

    [Fact]
    public async Task An_update_that_renames_a_member_repeats_no_call()
    {
        var ended = await node.RunAsync(
            context => Team(_trial.Agent($"maid{Math.Min(context.Attempt, 2)}", _trial.Function("clean"), _trial.Approved("bill"))));

        ended.Answer.ShouldNotBeNull();
        _trial.Effects.ShouldBe(["clean 7", "bill 7"]);
    }

    [Fact]
    public async Task A_member_uses_only_what_the_task_may_use_and_can_still_hand_over()
    {
        var desk = _trial.Model("desk", "handoff_to_1 {}").AsAIAgent(name: "desk");
        var maid = _trial.Agent("maid", _trial.Function("clean"), _trial.Approved("unlock"));

        var ended = await node.RunAsync(
            _ => AgentWorkflowBuilder.CreateHandoffBuilderWith(desk).WithHandoff(desk, maid).Build().AsAIAgent(),
            task => task.Only = CapabilityList.Of(["clean"]));

        _trial.Effects.ShouldBe(["clean 7"]);
        _trial.Log[^1].ShouldStartWith("maid with [clean] reads");
        ended.Answer.ShouldNotBeNull().ShouldContain("may not use 'unlock'");
        ended.Questions.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_failure_of_a_member_is_that_of_the_task()
    {
        var refusing = _trial.Model("cashier").AsBuilder().Use((_, _, _, _) => throw new HttpRequestException("No", null, HttpStatusCode.Unauthorized)).Build();

        var ended = await node.RunAsync(_ => Team(_trial.Agent("desk"), refusing.AsAIAgent(name: "cashier")));

        (ended.Task.Problem.Code, ended.Task.AttemptCount).ShouldBe(("model-refused", 1));
    }

    [Fact]
    public async Task Members_that_run_at_once_each_wait_for_their_approval()
    {
        var ended = await node.RunAsync(_ => AgentWorkflowBuilder.BuildConcurrent([Approving("maid", "clean"), Approving("cashier", "bill")]).AsAIAgent());

        ended.Questions.ShouldBe(["clean 7?", "bill 7?"], ignoreOrder: true);
        _trial.Effects.ShouldBe(["clean 7", "bill 7"], ignoreOrder: true);
    }

    [Fact]
    public async Task An_agent_that_is_a_tool_waits_for_its_approval()
    {
        var ended = await node.RunAsync(_ => _trial.Model("desk", """cashier {"query":"7"}""").AsAIAgent(tools: [Approving("cashier", "bill").AsAIFunction()]));

        ended.Questions.ShouldBe(["bill 7?"]);
        ended.Answer.ShouldBe("<desk: <cashier: bill 7>>");
    }

    [Fact]
    public async Task A_member_whose_input_has_the_time_is_recognized_after_a_sleep()
    {
        await node.RunAsync(_ => Team(_trial.Agent("maid", _trial.Function("clean"), _trial.Approved("bill")).AsBuilder()
            .Use((messages, session, options, next, stop) => next([new(ChatRole.User, $"{DateTime.UtcNow:O}"), .. messages], session, options, stop)).Build()));

        _trial.Effects.ShouldBe(["clean 7", "bill 7"]);
    }

    [Fact]
    public async Task An_agent_that_is_created_during_the_run_with_a_plain_client_is_named()
    {
        var ended = await node.RunAsync(_ => _trial.Agent("desk").AsBuilder()
            .Use(null, (messages, _, _, _, stop) => _trial.Agent("stranger").RunStreamingAsync(messages, cancellationToken: stop)).Build());

        ended.Warnings.ShouldHaveSingleItem().ShouldEndWith("not-durable stranger");
    }

    [Fact]
    public async Task A_function_that_was_stopped_has_not_failed_although_its_agent_has_another_token()
    {
        var stopped = await node.RunAsync(_ => _trial.Agent("maid", AIFunctionFactory.Create(CleanAsync, "clean")).AsBuilder()
            .Use((messages, session, options, next, _) => next(messages, session, options, CancellationToken.None)).Build());

        var retry = await node.Services.GetRequiredService<RetryClient>().RetryAsync(stopped.Task.Request.Id);

        (await node.Tasks.WaitAsync(retry.RetryId)).State.ShouldBe(TaskState.Completed);
        _trial.Effects.ShouldBe(["clean"]);

        async Task<string> CleanAsync(TaskContext context)
        {
            if (context.Request.RetryOf.Count > 0) return await _trial.DoAsync("clean");

            await node.Tasks.CancelAsync(new CancelTasks { TaskId = context.TaskId });
            await Task.Delay(Timeout.Infinite, context.CancellationToken);
            return "";
        }
    }

    private static AIAgent Team(params AIAgent[] members) => AgentWorkflowBuilder.BuildSequential(members).AsAIAgent();

    private ChatClientAgent Approving(string name, string function) =>
        _trial.Agent(name, _trial.Function(function).ApprovedBy(Addressee.Role("staff"), function + " {room}?"));
}
