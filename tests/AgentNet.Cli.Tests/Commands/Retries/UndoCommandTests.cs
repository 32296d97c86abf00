using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands.Retries;

public sealed class UndoCommandTests(ShopNode node) : IClassFixture<ShopNode>
{
    private TaskClient Tasks => node.Services.GetRequiredService<TaskClient>();

    [Fact]
    public async Task An_operator_finds_an_undo_that_fails_skips_it_and_sees_what_was_undone()
    {
        await HoldAsync("skipped");

        (await node.RunAsync("task", "skipped", "--cancel")).Output.ShouldBe("The task undoes its work, and then ends.\n");
        (await node.RunAsync("task", "skipped")).Output.ShouldContain("agentnet retry skipped, with --skip-undo or --give-up");
        await Wait.UntilAsync(() => node.RunAsync("doctor", "--json"), doctor => doctor.Output.Contains("Refunds are broken", StringComparison.Ordinal));
        var refused = await node.RunAsync("retry", "skipped", "--skip-undo");
        refused.ExitCode.ShouldBe(ExitCode.Refused);
        refused.Error.ShouldContain("Stays done, without its undo:\n  2 call charge\n");

        (await node.RunAsync("retry", "skipped", "--skip-undo", "--yes")).ExitCode.ShouldBe(ExitCode.Done);
        (await Tasks.WaitAsync("skipped")).State.ShouldBe(TaskState.Cancelled);

        (await node.RunAsync("task", "skipped", "--history")).Output.ShouldMatch(@"reserve +completed +undone *\n.*charge +completed +undo skipped");
        (await node.RunAsync("task", "skipped", "--timeline")).Output.ShouldContain("'reserve' is undone.");
        (await node.RunAsync("retry", "skipped", "--dry-run")).Output.ShouldContain("Undone, and done again:\n  1 step reserve\n");
    }

    [Fact]
    public async Task An_operator_gives_up_all_undos_of_a_task()
    {
        await HoldAsync("given-up");

        (await node.RunAsync("retry", "given-up", "--give-up", "--skip-undo")).Error.ShouldContain("Use either --skip-undo or --give-up");
        var givenUp = await node.RunAsync("retry", "given-up", "--give-up", "--yes");
        givenUp.ExitCode.ShouldBe(ExitCode.Done);
        givenUp.Output.ShouldContain("given-up has ended without any more undos.");

        (await Tasks.GetAsync("given-up")).State.ShouldBe(TaskState.Cancelled);
        node.Effects.ShouldNotContain("release given-up");
    }

    private async Task HoldAsync(string id)
    {
        await Tasks.SubmitAsync(new TaskRequest { Id = id, Capability = "saga", Input = Payload.FromObject(new { id }) });
        await Wait.UntilAsync(() => Tasks.GetAsync(id), task => task.AsleepSince > 0);
        await node.RunAsync("task", id, "--cancel");
        await Wait.UntilAsync(() => Tasks.GetAsync(id), task => task.IsHeld);
    }
}
