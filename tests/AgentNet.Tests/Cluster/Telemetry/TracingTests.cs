using System.Diagnostics;
using AgentNet.Messages;
using AgentNet.Telemetry;

namespace AgentNet.Tests.Telemetry;

public sealed class TracingTests
{
    [Fact]
    public void An_attempt_that_died_with_its_node_is_in_the_trace_too()
    {
        var trace = ActivityTraceId.CreateRandom();
        var spans = new List<string>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == AgentNetMetrics.Name,
            Sample = (ref options) => options.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span =>
            {
                if (span.TraceId == trace) spans.Add($"{span.DisplayName} {span.GetTagItem("agentnet.attempt")} {span.GetTagItem("agentnet.outcome")} {span.Duration.TotalMilliseconds}");
            },
        };
        ActivitySource.AddActivityListener(listener);

        Tracing.AddWaits(new TaskInfo
        {
            Request = new TaskRequest { Id = "1", Capability = "greet", TraceParent = $"00-{trace}-{ActivitySpanId.CreateRandom()}-01" },
            State = TaskState.Completed,
            SubmittedAt = 1000,
            EndedAt = 9000,
            AttemptCount = 2,
            Attempts =
            {
                new Attempt { AgentId = "greeter-1", AssignedAt = 1010, EndedAt = 5010, Problem = new Problem { Code = "node-lost" } },
                new Attempt { AgentId = "greeter-2", AssignedAt = 5110, EndedAt = 9000, Outcome = TaskState.Completed },
            },
        });

        spans.ShouldBe(["queue greet  assigned 10", "run greet 1 lost 4000", "queue greet  assigned 100"]);
    }
}
