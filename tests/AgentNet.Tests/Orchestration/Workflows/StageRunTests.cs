using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Orchestration.Workflows;
using AgentNet.Workflows;

namespace AgentNet.Tests.Workflows;

public sealed class StageRunTests
{
    [Fact]
    public void A_large_map_is_submitted_bit_by_bit()
    {
        var workflow = WorkflowFile.Parse("{ name: w, inputs: { all: list }, stages: [{ id: a, capability: b, map: '${inputs.all}' }] }", "w.yaml");
        var stage = new StageRun("run", workflow.Stages[0]);
        stage.Begin([], [.. Enumerable.Range(0, 20_000).Select(number => (JsonNode)number)]);

        var open = new Queue<TaskRequest>();
        while (stage.CanSubmit) stage.TakeTasks().ForEach(open.Enqueue);
        open.Count.ShouldBe(5000);

        for (var ended = 0; ended < 500; ended++)
        {
            stage.CanSubmit.ShouldBeFalse();
            stage.EndTask(open.Dequeue().Id, new TaskEnded { State = TaskState.Completed });
        }

        stage.CanSubmit.ShouldBeTrue();
    }
}
