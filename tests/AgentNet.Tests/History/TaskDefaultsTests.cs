using AgentNet.Common.Compatibility;

namespace AgentNet.Tests.History;

/// <summary>A task keeps its defaults when its program names others.</summary>
public sealed class TaskDefaultsTests : IAsyncLifetime
{
    private readonly HistoryNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData(TestDefaults.Oldest, TestDefaults.Newest)]
    [InlineData(TestDefaults.Newest, TestDefaults.Oldest)]
    public async Task A_replay_an_undo_and_a_retry_keep_them_but_a_new_round_does_not(string first, string second)
    {
        await RestartAsync(first);
        var task = await _node.StartAsync(async (context, task) =>
        {
            if (task.Round > 0) return DefaultsOf(context);

            await task.SleepAsync(context);
            await task.DoAsync(DefaultsOf(context));
            if (task.Effects.Count == 1) throw new PermanentTaskException("broken", "An operator must retry it.");

            await context.StartOverAsync(new HistoryNode.Order(task.Id, Round: 1));
            return null;
        });
        var saga = await _node.StartAsync(async (context, task) =>
        {
            await context.Steps.OnceAsync("book", () => Task.FromResult(1), undo: _ => task.DoAsync(DefaultsOf(context)));
            await task.SleepAsync(context);
            throw new PermanentTaskException("sold-out", "Nothing is left.");
        });
        await Task.WhenAll(task.UntilAsleepAsync(), saga.UntilAsleepAsync());

        await RestartAsync(second);
        await Task.WhenAll(task.WakeAsync(), saga.WakeAsync());
        await task.RetryAsync();

        (await task.ResultAsync()).ShouldBe(second);
        task.Effects.ShouldBe([first, first]);
        await saga.UntilAsync(info => info.EndedAt > 0);
        saga.Effects.ShouldBe([first]);
    }

    [Theory]
    [InlineData(TestDefaults.Newest, TestDefaults.Oldest, null, true)]
    [InlineData(TestDefaults.Oldest, TestDefaults.Newest, null, false)]
    [InlineData(TestDefaults.Oldest, TestDefaults.Newest, "hold", true)]
    public async Task Only_a_setting_of_the_program_changes_whether_an_open_task_is_held(string first, string second, string? setting, bool isHeld)
    {
        await RestartAsync(first);
        var task = await _node.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge", new { task.Runs });
            await task.SleepAsync(context);
            return null;
        });
        await task.UntilAsleepAsync();

        await RestartAsync(second, ("AgentNet:Tasks:ChangedCalls", setting!));
        await task.WakeAsync();

        var settled = await task.UntilAsync(info => info.IsHeld || info.EndedAt > 0);
        (settled.Problem?.Attached?.HeldFor).ShouldBe(isHeld ? "call-changed" : null);
        task.Effects.Count.ShouldBe(isHeld ? 1 : 2);
    }

    private static string DefaultsOf(TaskContext context) =>
        context.Options.Has(Change.KeyedRunsReturnCalls) ? TestDefaults.Newest : TestDefaults.Oldest;

    private Task RestartAsync(string defaults, params (string Key, string Value)[] settings) =>
        _node.Network.RestartAsync([("AgentNet:Defaults", defaults), .. settings]);
}
