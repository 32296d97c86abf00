using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.NetworkTeams;

public sealed class KeyedAgentTests
{
    private readonly Shop _shop = new();

    [Theory]
    [InlineData("0.4", "")]
    [InlineData(TestDefaults.Newest, "assistant: call cashier-1 | tool: result cashier-1 did charge | ")]
    public async Task The_answer_of_one_agent_is_a_message_of_the_user_for_the_next_unless_there_is_one(string defaults, string calls)
    {
        await using var network = await TestNetwork.StartAsync(Add, new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });
        var desk = network.Services.GetRequiredKeyedService<AIAgent>("desk");
        var answer = await network.Services.GetRequiredKeyedService<AIAgent>("cashier").RunAsync("One.");

        await desk.RunAsync(answer.Messages);
        await desk.RunAsync([new ChatMessage(ChatRole.User, "One."), .. answer.Messages]);

        _shop.Requests.TakeLast(2).ShouldBe(["desk [ ] user: cashier(One.)", $"desk [ ] user: One. | {calls}assistant: cashier(One.)"]);
        answer.Messages[^1].Role.ShouldBe(ChatRole.Assistant);
    }

    [Fact]
    public Task Loops_and_parallel_sessions_are_found_again_wherever_the_task_crashes() => TestNetwork.CrashEverywhereAsync(Add, async network =>
    {
        await (await network.SubmitAsync<string>("talk", "More.")).ResultAsync();

        _shop.Requests.Select(request => request["desk [ ] user: ".Length..]).ShouldBe(
            ["A", "B", "A | assistant: desk(A) | user: More.", "B | assistant: desk(B) | user: More.", "More.", "More.", "More."], ignoreOrder: true);
    });

    [Fact]
    public async Task A_method_without_a_context_asks_only_its_last_run_again_and_is_charged_for_all()
    {
        await using var network = await TestNetwork.StartAsync(Add);

        var task = await network.SubmitAsync<string>("stumble", "One.");

        (await task.ResultAsync()).ShouldBe("desk(Two.)");
        _shop.Requests.ShouldBe(["desk [ ] user: One.", .. Enumerable.Repeat("desk [ ] user: One. | assistant: desk(One.) | user: Two.", 2)]);
        (await task.GetAsync()).Usage.OutputTokens.ShouldBe(300);
    }

    [Fact]
    public async Task A_sub_task_streams_and_the_words_of_a_failed_attempt_are_not_passed_on()
    {
        await using var network = await TestNetwork.StartAsync(Add);
        _shop.WhileWriting = async _ =>
        {
            await network.Services.GetRequiredService<TaskCompletionSource>().Task;
            if (_shop.Requests.Count == 1) throw new HttpRequestException("The connection was lost.");
        };

        (await (await network.SubmitAsync<string>("relay", "desk")).ResultAsync()).ShouldBe("desk(desk2(Vary.))");

        _shop.Requests.Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_replay_gets_the_text_that_an_agent_without_a_model_has_streamed()
    {
        await using var network = await TestNetwork.StartAsync(Add);

        (await (await network.SubmitAsync<string>("relay", "count")).ResultAsync()).ShouldBe("desk(1 2)");

        _shop.Requests.Count.ShouldBe(1);
    }

    private void Add(AgentNetBuilder net) => _shop.AddMembers(net).AddAgent<Caller>().Services.AddSingleton(new TaskCompletionSource());

    [Agent("caller")]
    private sealed class Caller([FromKeyedServices("desk")] AIAgent desk, TaskCompletionSource begun, IServiceProvider services)
    {
        [Capability("talk")]
        public async Task<string> TalkAsync(string text, TaskContext context)
        {
            await Task.WhenAll(ChatAsync("A"), ChatAsync("B"));
            await context.Steps.OnceAsync("first", () => desk.RunAsync(text) as Task);
            for (var round = 0; round < 2; round++) await desk.RunAsync(new ChatMessage(ChatRole.User, text) { MessageId = Guid.NewGuid().ToString() });
            return text;

            async Task ChatAsync(string topic)
            {
                var session = await desk.CreateSessionAsync();
                await desk.RunAsync(topic, session);
                await desk.RunAsync(text, session);
            }
        }

        [Capability("stumble")]
        public async Task<string> StumbleAsync(string text)
        {
            var session = await desk.CreateSessionAsync();
            await desk.RunAsync(text, session);
            var answer = await desk.RunAsync("Two.", session);
            return begun.TrySetResult() ? throw new IOException("The disk is full.") : answer.Text;
        }

        [Capability("relay")]
        public async Task<string> RelayAsync(string name, TaskContext context)
        {
            var (source, updates) = (services.GetRequiredKeyedService<AIAgent>(name), new List<AgentResponseUpdate>());
            await foreach (var update in source.RunStreamingAsync("Vary.", await source.CreateSessionAsync()))
            {
                updates.Add(update);
                begun.TrySetResult();
            }

            var answer = await desk.RunAsync(updates.ToAgentResponse().Messages);
            await context.DelayAsync(TimeSpan.FromDays(1));
            return answer.Text;
        }

        [Capability("count")]
        public async Task<int> CountAsync(string text, TaskContext context)
        {
            await context.PartialAsync("1");
            await context.PartialAsync(" 2");
            return 2;
        }
    }
}
