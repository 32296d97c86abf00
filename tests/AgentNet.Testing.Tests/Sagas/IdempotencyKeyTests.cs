using AgentNet.Retries;

namespace AgentNet.Testing.Tests.Sagas;

public sealed class IdempotencyKeyTests : SagaTest
{
    private readonly List<string> _keys = [];

    [Fact]
    public async Task Each_step_and_task_has_its_own_key()
    {
        var first = await StartAsync(async context =>
        {
            await NoteAsync(context);
            await context.Steps.OnceAsync("charge", () => NoteAsync(context));
            for (var item = 0; item < 2; item++) await context.Steps.EachAsync("mail", () => NoteAsync(context));
            await context.Steps.OnceAsync("outer", () => context.Steps.OnceAsync("inner", () => NoteAsync(context)));
        });
        await first.ResultAsync();

        await Network.RunAsync<string>();

        _keys.Count.ShouldBe(10);
        _keys.Select(Guid.Parse).ShouldBeUnique();
    }

    [Fact]
    public async Task A_step_keeps_its_key_in_each_attempt_and_in_a_retry()
    {
        var isDown = true;
        var task = await StartAsync(context => context.Steps.OnceAsync(
            "charge", async () => await NoteAsync(context) is var key && isDown ? throw new TimeoutException() : key));
        await FailureOfAsync(task);
        isDown = false;

        await Network.GetTask<string>((await Retries.RetryAsync(task.Id)).RetryId).ResultAsync();

        _keys.Count.ShouldBe(5);
        _keys.Distinct().ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_step_that_was_undone_gets_another_key_and_so_does_its_undo()
    {
        var task = await StartAsync(async context =>
        {
            await context.Steps.OnceAsync("charge", () => NoteAsync(context), undo: _ => NoteAsync(context));
            throw new PermanentTaskException("sold-out", "Nothing is left.");
        });
        await FailureOfAsync(task);

        await FailureOfAsync(Network.GetTask<string>((await Retries.RetryAsync(task.Id)).RetryId));

        _keys.Count.ShouldBe(4);
        _keys.ShouldBeUnique();
    }

    [Fact]
    public async Task A_step_that_an_operator_repeats_gets_another_key()
    {
        var task = await StartAsync(async context =>
        {
            await context.Steps.OnceAsync("charge", () => NoteAsync(context));
            throw new PermanentTaskException("sold-out", "Nothing is left.");
        });
        await FailureOfAsync(task);

        var retry = await Retries.RetryAsync(task.Id, new RetryOptions { From = "charge", Confirm = true });
        await FailureOfAsync(Network.GetTask<string>(retry.RetryId));

        _keys.Count.ShouldBe(2);
        _keys.ShouldBeUnique();
    }

    private Task<string> NoteAsync(TaskContext context)
    {
        _keys.Add(context.IdempotencyKey);
        return Task.FromResult(context.IdempotencyKey);
    }
}
