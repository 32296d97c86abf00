using AgentNet.Common;

namespace AgentNet.Tests.Common;

public sealed class ByteBudgetTests
{
    private readonly ByteBudget _budget = new(max: 100);

    [Fact]
    public async Task Users_that_both_need_more_go_on_one_after_the_other()
    {
        using ByteBudget.Share first = new(_budget), second = new(_budget);
        first.TryResize(50).ShouldBeTrue();
        second.TryResize(50).ShouldBeTrue();

        var growing = second.ResizeAsync(200, CancellationToken.None);
        first.TryResize(200).ShouldBeTrue();
        growing.IsCompleted.ShouldBeFalse();
        first.Dispose();

        await growing;
        second.Bytes.ShouldBe(200);
    }

    [Fact]
    public async Task A_user_that_gives_up_takes_nothing()
    {
        using ByteBudget.Share first = new(_budget), second = new(_budget), third = new(_budget);
        first.TryResize(60).ShouldBeTrue();

        await Should.ThrowAsync<OperationCanceledException>(() => second.ResizeAsync(60, new CancellationToken(canceled: true)));

        (third.TryResize(41), third.TryResize(40)).ShouldBe((false, true));
    }
}
