using Microsoft.Extensions.AI;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>The functions of a model follow the rules of durable code.</summary>
public sealed class FunctionRuleTests(PatternNode node) : IClassFixture<PatternNode>
{
    private readonly Trial _trial = new();

    [Fact]
    public async Task Finally_runs_when_the_task_falls_asleep()
    {
        await node.RunAsync(_ => _trial.Agent("desk", AIFunctionFactory.Create(AirAsync, "air")));

        _trial.Effects.ShouldBe(["open", "close", "open", "close"]);

        async Task AirAsync(TaskContext context)
        {
            await _trial.DoAsync("open");
            try
            {
                await PatternNode.SleepAsync(context);
            }
            finally
            {
                await _trial.DoAsync("close");
            }
        }
    }

    [Fact]
    public async Task The_name_of_a_step_belongs_to_its_call()
    {
        var model = _trial.Model("desk", """bill {"room":"1"}, bill {"room":"2"}""");

        var ended = await node.RunAsync(_ => model.AsAIAgent(tools: [AIFunctionFactory.Create(BillAsync, "bill")]));

        _trial.Effects.ShouldBe(["bill 1", "bill 2"]);
        ended.Warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("invoice", "no function of this name")]
    [InlineData("bill", "the parameter 'number'")]
    public async Task An_update_that_renames_a_waiting_function_or_its_parameter_holds_the_task(string name, string problem)
    {
        var updated = AIFunctionFactory.Create((TaskContext context, string number = "0") => BillAsync(number, context), name);

        var ended = await node.RunAsync(context =>
            _trial.Model("desk", "bill").AsAIAgent(tools: [context.Attempt == 1 ? AIFunctionFactory.Create(BillAsync, "bill") : updated]));

        ended.Task.IsHeld.ShouldBeTrue();
        ended.Task.Problem.Message.ShouldContain(problem);
        _trial.Log.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_finished_call_keeps_its_result_when_an_update_removes_its_function()
    {
        await node.RunAsync(context => _trial.Model("desk", "clean", "bill")
            .AsAIAgent(tools: [_trial.Approved("bill"), .. context.Attempt == 1 ? [_trial.Function("clean")] : (AITool[])[]]));

        _trial.Log[^1].ShouldBe("desk with [bill] reads Prepare my room. / clean() / clean 7 / bill() / bill 7");
    }

    [Fact]
    public async Task A_signal_that_does_not_fit_fails_the_task()
    {
        var count = AIFunctionFactory.Create((TaskContext context) => context.WaitForAsync<int>(PatternNode.WakeUp, PatternNode.KeyOf(context)), "count");

        var ended = await node.RunAsync(_ => _trial.Agent("desk", count));

        (ended.Task.Problem.Code, _trial.Log.Count).ShouldBe(("signal-mismatch", 1));
    }

    [Fact]
    public async Task A_result_that_looks_like_stored_changes_stays_a_result()
    {
        var read = AIFunctionFactory.Create(() => new Dictionary<string, object> { ["$result"] = 1, ["terminate"] = true }, "read");

        await node.RunAsync(_ => _trial.Agent("desk", read, _trial.Approved("bill")));

        _trial.Log[^1].ShouldContain("""{"$result":1,"terminate":true} / bill() / bill 7""");
    }

    [Fact]
    public async Task A_function_that_adds_a_tool_runs_again_with_a_warning()
    {
        var learn = AIFunctionFactory.Create(() => FunctionInvokingChatClient.CurrentContext!.Options!.Tools!.Add(_trial.Approved("bill")), "learn");

        var ended = await node.RunAsync(_ => _trial.Model("desk", "learn", "bill").AsAIAgent(tools: [learn]));

        (ended.Answer, ended.Questions.Count).ShouldBe(("<desk: bill 7>", 1));
        ended.Warnings.ShouldHaveSingleItem().ShouldEndWith("not-durable learn");
    }

    [Fact]
    public async Task An_agent_that_tolerates_no_errors_fails_with_its_function_and_tries_it_again()
    {
        var heat = AIFunctionFactory.Create((TaskContext context) => context.Attempt == 1 ? throw new IOException("No gas") : "warm", "heat");

        var ended = await node.RunAsync(_ => _trial.Model("desk", "heat").AsBuilder()
            .UseFunctionInvocation(configure: loop => loop.MaximumConsecutiveErrorsPerRequest = 0).Build().AsAIAgent(tools: [heat]));

        (ended.Answer, _trial.Log.Count).ShouldBe(("<desk: warm>", 2));
    }

    [Fact]
    public async Task A_cache_around_the_loop_saves_requests_and_skips_no_function()
    {
        var cache = new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));
        var desk = _trial.Model("desk", "clean").AsBuilder().UseDistributedCache(cache).UseFunctionInvocation().Build()
            .AsAIAgent(tools: [_trial.Function("clean")]);

        await node.RunAsync(_ => desk);
        await node.RunAsync(_ => desk);

        _trial.Effects.ShouldBe(["clean 7", "clean 7"]);
        _trial.Log.Count(line => line.EndsWith(PatternNode.Message, StringComparison.Ordinal)).ShouldBe(1);
    }

    private async Task BillAsync(string room, TaskContext context)
    {
        await context.Steps.OnceAsync("bill", () => _trial.DoAsync($"bill {room}"));
        await PatternNode.SleepAsync(context);
    }
}
