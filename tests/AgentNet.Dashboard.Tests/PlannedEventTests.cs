using AgentNet.Dashboard.Schedules;
using AgentNet.Messages;
using AgentNet.Schedules;

namespace AgentNet.Dashboard.Tests;

public sealed class PlannedEventTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 22, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void The_next_event_comes_first_and_a_paused_schedule_last()
    {
        ScheduleInfo[] schedules = [ScheduleOf("paused", null), ScheduleOf("evening", Noon.AddHours(8))];
        TaskInfo[] tasks = [TaskOf("later", Noon.AddHours(9)), TaskOf("soon", Noon.AddHours(1)), TaskOf("payment", Noon.AddHours(2), "payment/17")];

        PlannedEvent.Merge(schedules, tasks, limit: 10).Select(planned => planned.Key).ShouldBe(["task soon", "schedule evening", "task later", "schedule paused"]);
        PlannedEvent.Merge(schedules, tasks, limit: 1).ShouldHaveSingleItem().At.ShouldBe(Noon.AddHours(1));
    }

    [Fact]
    public void Tasks_that_are_held_or_sleep_without_a_time_are_not_planned()
    {
        var held = TaskOf("held until its deadline", Noon.AddHours(1));
        held.Problem = new Problem("held", "A call has changed.");

        PlannedEvent.Merge([], [held, TaskOf("asks a person", Noon.AddYears(100))], limit: 10).ShouldBeEmpty();
    }

    private static ScheduleInfo ScheduleOf(string name, DateTimeOffset? next) =>
        new(name, new Schedule(), IsPaused: next is null, next, LastAt: null, LastTask: null, LastState: null, Failures: 0, Problem: null, IsLate: false);

    private static TaskInfo TaskOf(string id, DateTimeOffset wake, params string[] signals) => new()
    {
        Request = new TaskRequest { Id = id }, AsleepSince = Noon.ToUnixTimeMilliseconds(), RetryAt = wake.ToUnixTimeMilliseconds(), AwaitedSignals = { signals },
    };
}
