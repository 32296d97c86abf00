using AgentNet.AI.Conversations;
using AgentNet.Messages;

namespace AgentNet.Tests.Storage;

public sealed class JournalTasksTests
{
    [Fact]
    public void Only_ended_tasks_of_the_conversation_are_found_with_their_sub_tasks()
    {
        var tasks = new JournalTasks();
        tasks.Add(1, new CoordinatorSnapshot { OpenTasks = { new TaskInfo { Request = new TaskRequest { Id = "old", Agent = "writer@ada" } } } });
        tasks.Add(new Turn
        {
            Sequence = 2,
            Events =
            {
                Submit("call", "", parent: "old"), End("call"), End("old"),
                End("older", "writer@ada"),
                Submit("open", "writer@ada"),
                Submit("other", "writer@bob"), End("other"),
                Submit("reused", "writer@ada"), End("reused"), Submit("reused", "writer@bob"),
            },
        });

        tasks.FindOf(["writer@ada"]).Where(tasks.HasEnded).ShouldBe(["old", "call", "older"], ignoreOrder: true);
    }

    private static TaskEvent Submit(string id, string agent, string parent = "") =>
        new() { TaskId = id, Submitted = new TaskRequest { Id = id, Agent = agent, ParentId = parent } };

    private static TaskEvent End(string id, string agent = "") => new() { TaskId = id, Ended = new TaskEnded { AgentId = agent } };
}
