using AgentNet.Common;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Common;

public sealed class BackgroundWritersTests
{
    private static readonly IOException Wrapped = new("The write has failed.", new SqliteException("database or disk is full\nDETAIL: a row", 13));

    private readonly FakeTimeProvider _clock = new();
    private readonly BackgroundWriters _writers;

    public BackgroundWritersTests() => _writers = new BackgroundWriters(_clock);

    [Fact]
    public async Task A_writer_is_reported_with_the_reason_of_the_database_from_30_seconds_until_it_succeeds()
    {
        for (var second = 0; second < 30; second++)
        {
            await Should.ThrowAsync<IOException>(() => _writers.WatchAsync("costs", () => Task.FromException(Wrapped)));
            _writers.FindFailing().ShouldBeEmpty();
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        _writers.FindFailing().Select(writer => (writer.Name, writer.Reason, writer.Seconds)).ShouldBe([("costs", "database or disk is full", 30L)]);
        await _writers.WatchAsync("costs", () => Task.CompletedTask);
        _writers.FindFailing().ShouldBeEmpty();
    }

    [Fact]
    public void A_writer_that_has_stopped_trying_is_forgotten()
    {
        _writers.Fail("costs", Wrapped);
        _writers.Fail("the outbox", Wrapped, retryDelay: TimeSpan.FromMinutes(5));

        _clock.Advance(TimeSpan.FromMinutes(2));

        _writers.FindFailing().Select(writer => writer.Name).ShouldBe(["the outbox"]);
    }
}
