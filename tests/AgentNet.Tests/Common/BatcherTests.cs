using System.Collections.Concurrent;
using AgentNet.Common;

namespace AgentNet.Tests.Common;

public sealed class BatcherTests
{
    private readonly ConcurrentQueue<List<int>> _batches = [];

    [Theory]
    [InlineData(0, new[] { 100, 100, 50 })]
    [InlineData(1 << 14, new[] { 64, 64, 64, 58 })]
    public async Task Requests_that_arrive_during_a_batch_form_the_next_ones(int bytes, int[] sizes)
    {
        Task<int>[] later = [];
        Batcher<int, int> batcher = null!;
        batcher = new(
            batch =>
            {
                if (batch is [0]) later = [.. Enumerable.Range(1, 250).Select(number => batcher.SendAsync(number, default))];
                return NegateAsync(batch);
            },
            _ => bytes);

        await batcher.SendAsync(0, default);

        (await Task.WhenAll(later)).ShouldBe(Enumerable.Range(1, 250).Select(number => -number));
        _batches.Skip(1).Select(batch => batch.Count).ShouldBe(sizes);
    }

    [Fact]
    public async Task A_batch_that_hangs_or_fails_does_not_stop_the_next_one()
    {
        var (begun, hanging) = (new TaskCompletionSource(), new TaskCompletionSource<int[]>());
        var batcher = new Batcher<int, int>(batch => begun.TrySetResult() ? hanging.Task : NegateAsync(batch));
        var first = batcher.SendAsync(1, default);
        await begun.Task;

        (await batcher.SendAsync(2, default).WaitAsync(TimeSpan.FromMinutes(1))).ShouldBe(-2);
        hanging.SetException(new IOException());
        await first.ShouldThrowAsync<IOException>();
        (await batcher.SendAsync(3, default)).ShouldBe(-3);
    }

    [Fact]
    public async Task A_cancelled_request_is_not_sent()
    {
        var batcher = new Batcher<int, int>(NegateAsync);

        batcher.SendAsync(1, new CancellationToken(canceled: true)).IsCanceled.ShouldBeTrue();
        await batcher.SendAsync(2, default);

        _batches.ShouldHaveSingleItem().ShouldBe([2]);
    }

    private Task<int[]> NegateAsync(List<int> batch)
    {
        _batches.Enqueue(batch);
        return Task.FromResult(batch.Select(number => -number).ToArray());
    }
}
