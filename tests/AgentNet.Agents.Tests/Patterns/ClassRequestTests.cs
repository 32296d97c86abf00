using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Messages;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>A method that asks a model or runs an agent itself.</summary>
public sealed class ClassRequestTests(PatternNode node, ClassRequestTests.OldestNode oldest)
    : IClassFixture<PatternNode>, IClassFixture<ClassRequestTests.OldestNode>
{
    private readonly Trial _trial = new();

    [Fact]
    public async Task Each_request_gets_its_own_answer_in_whatever_order_they_come()
    {
        var model = _trial.Model("desk").AsDurable();

        var ended = await node.RunMethodAsync(async context =>
        {
            string[] rooms = context.Attempt == 1 ? ["1", "2", "2"] : ["2", "2", "1"];
            var answers = await Task.WhenAll(rooms.Select(room => model.GetResponseAsync(room)));
            await PatternNode.SleepAsync(context);
            return string.Concat(answers.Select(answer => answer.Text));
        });

        (ended.Answer, _trial.Log.Count, ended.Task.Usage.Tokens).ShouldBe(("<desk: 2><desk: 2><desk: 1>", 3, 3 * PlanModel.Tokens));
        ended.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task Parallel_runs_of_one_agent_keep_their_own_steps()
    {
        var ended = await node.RunMethodAsync(async context =>
        {
            var clean = AIFunctionFactory.Create(() => _trial.DoAsync($"clean {FunctionInvokingChatClient.CurrentContext!.Messages[0]}"), "clean");
            var maid = _trial.Model("maid", "clean").AsDurable().AsAIAgent(tools: [clean]);
            string[] rooms = context.Attempt == 1 ? ["1", "2"] : ["2", "1"];
            var answers = await Task.WhenAll(rooms.Select(room => maid.RunAsync(room)));
            await PatternNode.SleepAsync(context);
            return string.Concat(answers.Select(answer => answer.Text));
        });

        (ended.Answer, _trial.Log.Count).ShouldBe(("<maid: clean 2><maid: clean 1>", 6));
    }

    [Fact]
    public async Task A_function_loop_stops_with_its_attempt()
    {
        var (asked, retried) = (new TaskCompletionSource(), new TaskCompletionSource());
        var slow = _trial.Model("maid", "clean").AsBuilder().Use(async (messages, options, next, stop) =>
        {
            if (asked.TrySetResult()) await retried.Task;
            await next(messages, options, stop);
        });
        var model = slow.Build().AsBuilder().UseFunctionInvocation().Build().AsDurable();
        Task? leftOver = null;

        var ended = await node.RunMethodAsync(async context =>
        {
            if (leftOver is not null)
            {
                retried.SetResult();
                await leftOver.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return (await AskAsync()).Text;
            }

            leftOver = AskAsync();
            await asked.Task;
            throw new IOException();
        });

        ended.Answer.ShouldBe("<maid: clean 7>");
        _trial.Effects.ShouldBe(["clean 7"]);
        leftOver!.IsCompletedSuccessfully.ShouldBeFalse();

        Task<ChatResponse> AskAsync() => model.GetResponseAsync("Clean.", new ChatOptions { Tools = [_trial.Function("clean")] });
    }

    [Fact]
    public async Task A_prompt_that_changes_gets_a_warning()
    {
        var ended = await oldest.RunMethodAsync(async context =>
        {
            var answer = await _trial.Model("desk").AsDurable().GetResponseAsync($"Day {context.Attempt}");
            await PatternNode.SleepAsync(context);
            return answer.Text;
        });

        ended.Answer.ShouldBe("<desk: Day 2>");
        ended.Warnings.ShouldHaveSingleItem().ShouldEndWith("call-changed request");
    }

    [Fact]
    public async Task A_method_that_throws_gets_a_new_answer_unless_a_step_has_followed_it()
    {
        var model = _trial.Model("desk").AsDurable();

        var ended = await node.RunMethodAsync(async context =>
        {
            await model.GetResponseAsync("price");
            await context.Steps.OnceAsync("offer", () => Task.CompletedTask);
            var letter = await model.GetResponseAsync("letter");
            return context.Attempt == 1 ? throw new FormatException() : letter.Text;
        });

        _trial.Log.Select(line => line.Split(' ')[^1]).ShouldBe(["price", "letter", "letter"]);
        ended.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_failure_that_the_method_has_caught_stays()
    {
        var model = new Trial(Fault.TooManyRequests, "desk with [] reads price").Model("desk").AsDurable();

        var ended = await oldest.RunMethodAsync(async context =>
        {
            var error = await Record.ExceptionAsync(() => model.GetResponseAsync("price"));
            await PatternNode.SleepAsync(context);
            return $"{(error as HttpRequestException)?.StatusCode}";
        });

        ended.Answer.ShouldBe("TooManyRequests");
        var page = await oldest.Services.GetRequiredService<StepClient>().ListAsync(ended.Task.Request.Id, 0, int.MaxValue, _ => true, default);
        page.Steps.SelectMany(step => step.Failures ?? []).ShouldAllBe(failure => failure.Message == "The request failed with HttpRequestException.");
    }

    [Fact]
    public async Task Requests_that_have_failed_together_are_all_sent_again()
    {
        var models = "abcde".Select(name => new Trial(Fault.TooManyRequests, $"desk with [] reads {name}").Model("desk").AsDurable()).ToList();

        var ended = await oldest.RunMethodAsync(async context =>
        {
            var answers = await Task.WhenAll(models.Select((model, index) => model.GetResponseAsync($"{"abcde"[index]}")));
            await PatternNode.SleepAsync(context);
            return $"{answers.Length} in attempt {context.Attempt}";
        });

        ended.Answer.ShouldBe("5 in attempt 3");
        ended.Warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1, "2")]
    [InlineData(2, "1")]
    public async Task A_stream_that_is_left_is_stored_if_it_is_complete_and_named_otherwise(int read, string answer)
    {
        var model = _trial.Model("desk").AsBuilder().Use(null, (_, _, _, _) => StreamAsync()).Build().AsDurable();

        var ended = await node.RunMethodAsync(async context =>
        {
            var (text, count) = ("", 0);
            await foreach (var update in model.GetStreamingResponseAsync("price"))
            {
                if (update.FinishReason is null) text += update.Text;
                if (++count == read) break;
            }

            await PatternNode.SleepAsync(context);
            return text;
        });

        (ended.Answer, ended.Warnings.Any()).ShouldBe((answer, read == 1));

        async IAsyncEnumerable<ChatResponseUpdate> StreamAsync()
        {
            yield return new ChatResponseUpdate(ChatRole.Assistant, await _trial.DoAsync($"{_trial.Log.Count + 1}"));
            yield return new ChatResponseUpdate { FinishReason = ChatFinishReason.Stop };
        }
    }

    [Fact]
    public async Task A_replay_that_throws_keeps_the_answer_that_was_approved()
    {
        await node.RunMethodAsync(async context =>
        {
            var price = await _trial.Model("desk").AsDurable().GetResponseAsync("price");
            return context.Attempt == 2 ? throw new IOException() : $"{await context.ApproveAsync("Pay?")} {price}";
        });

        _trial.Log.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task An_agent_with_other_instructions_does_not_get_the_steps_of_the_first()
    {
        var ended = await oldest.RunMethodAsync(async context =>
        {
            await _trial.Model("maid", "clean").AsDurable().AsAIAgent($"Floor {context.Attempt}", tools: [_trial.Function("clean")]).RunAsync("Go");
            await PatternNode.SleepAsync(context);
            return "";
        });

        _trial.Effects.Count().ShouldBe(2);
        ended.Warnings.ShouldContain("warning call-changed agent");
    }

    [Fact]
    public async Task Parallel_runs_that_nothing_tells_apart_get_a_warning()
    {
        var maid = _trial.Model("maid", "clean").AsDurable()
            .AsAIAgent(name: "maid", tools: [_trial.Function("clean").ApprovedBy(People.Addressee.Role("staff"))]);

        var ended = await node.RunMethodAsync(async _ => $"{(await Task.WhenAll(maid.RunAsync("Go"), maid.RunAsync("Go"))).Length}");

        ended.Warnings.ShouldContain("warning runs-ambiguous maid");
        (ended.Questions.Count, _trial.Effects.Count()).ShouldBe((2, 2));
    }

    [Fact]
    public async Task A_client_that_calls_functions_stores_them_and_keeps_to_the_list_of_the_task()
    {
        var model = _trial.Model("desk", "clean", "unlock").AsBuilder().UseFunctionInvocation().Build().AsDurable();
        var shared = new ChatOptions { Tools = [_trial.Function("clean"), _trial.Function("unlock")] };

        await node.RunMethodAsync(context => AskAndSleepAsync(model, shared, context), task => task.Only = CapabilityList.Of(["clean"]));

        _trial.Effects.ShouldBe(["clean 7"]);
        _trial.Log.Count.ShouldBe(4);
        (await model.GetResponseAsync("Outside of a task", shared)).Text.ShouldBe("<desk: unlock 7>");
    }

    [Fact]
    public async Task A_loop_that_is_added_later_is_named()
    {
        var model = _trial.Model("desk", "clean").AsDurable().AsBuilder().UseFunctionInvocation().Build();

        var ended = await node.RunMethodAsync(context => AskAndSleepAsync(model, new ChatOptions { Tools = [_trial.Function("clean")] }, context));

        ended.Warnings.ShouldContain(warning => warning.EndsWith("not-durable clean"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_gets_its_key_and_can_stay_unwrapped(bool wraps)
    {
        using var services = new ServiceCollection().AddKeyedSingleton<IChatClient, KeyedClient>(KeyedService.AnyKey)
            .AddModelSteps(new ConfigurationManager(), new AgentNetOptions { WrapChatClients = wraps }).BuildServiceProvider();

        var client = services.GetRequiredKeyedService<IChatClient>("small");

        (client.GetRequiredService<KeyedClient>().Key, client is KeyedClient).ShouldBe(("small", !wraps));
    }

    private static async Task<string> AskAndSleepAsync(IChatClient model, ChatOptions options, TaskContext context)
    {
        var answer = await model.GetResponseAsync(PatternNode.Message, options);
        await PatternNode.SleepAsync(context);
        return answer.Text;
    }

    /// <summary>Later defaults hold a task with a changed prompt, and wait for a model instead of throwing.</summary>
    public sealed class OldestNode : PatternNode
    {
        protected override string Defaults => TestDefaults.Oldest;
    }

    private sealed class KeyedClient([ServiceKey] string key) : DelegatingChatClient(new Trial().Model(key))
    {
        public string Key => key;
    }
}
