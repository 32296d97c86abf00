using AgentNet.Messages;
using AgentNet.Resources;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>A node with two GPUs, small tasks without end, and tasks that need both GPUs.</summary>
public sealed class ReservationTests : TaskQueueTest
{
    private int _tasks;

    public ReservationTests()
    {
        Register("greeter-1", "node-a");
        Register("drawer-1", "node-a", "draw");
        See();
    }

    protected override Dictionary<string, TenantOptions> Tenants => new() { ["heavy"] = new() { Weight = 30 }, ["single"] = new() { MaxRunning = 1 } };

    private List<OpenTask> Running => [.. Queue.OpenTasks.Where(task => task.Attempt is not null).OrderBy(task => task.Attempt!.Token.Number)];

    private bool IsReserved => Queue.Agents.Resources.Reservations.Count > 0;

    [Theory]
    [InlineData("greet")]
    [InlineData("draw")]
    public void A_task_that_needs_the_whole_node_starts(string capability)
    {
        Fill();
        SubmitWith("large", "gpu=2", task => task.Capability = capability);

        RoundsUntilStart("large").ShouldBeLessThan(15);
        End("large");
        Running.Count.ShouldBe(2);
    }

    [Fact]
    public void It_starts_although_the_small_tasks_also_fill_its_agent_and_its_limit()
    {
        Options.Limits["greet"] = 2;
        Register("greeter-1", "node-a", maxConcurrency: 2);
        TakeOver(fromSnapshot: false);
        See();
        Fill();
        SubmitWith("large", "gpu=2");

        RoundsUntilStart("large").ShouldBeLessThan(15);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_starts_after_a_failover(bool fromSnapshot)
    {
        Reserve();

        TakeOver(fromSnapshot);
        See();

        RoundsUntilStart("large").ShouldBeLessThan(15);
    }

    [Fact]
    public void It_starts_behind_small_tasks_that_outlast_a_reservation()
    {
        Fill();
        SubmitWith("large", "gpu=2");

        RoundsUntilStart("large", seconds: 100).ShouldBeLessThan(15);
    }

    [Fact]
    public void Urgent_tasks_keep_their_head_start()
    {
        Fill();
        SubmitWith("large", "gpu=2", task => task.Priority = 0);

        RoundsUntilStart("large").ShouldBeInRange(50, 70);
    }

    [Fact]
    public void Both_sides_say_why_they_wait()
    {
        Reserve();
        End(Running[0].Id);
        SubmitWith("small", "gpu=1");

        Queue.ExplainWait("large")!.ShouldEndWith("A node is reserved for it, and it starts when enough tasks have ended there.");
        Queue.ExplainWait("small")!.ShouldStartWith("The task needs gpu=1, and what is free is reserved for a task with larger needs.");
    }

    [Fact]
    public void Tasks_that_need_nothing_of_the_reserved_resource_start()
    {
        Reserve();

        Submit("plain");
        SubmitWith("other", "memory=1Gi");

        Running.Select(task => task.Id).TakeLast(2).ShouldBe(["plain", "other"]);
    }

    [Theory]
    [InlineData("too large")]
    [InlineData("tag")]
    [InlineData("region")]
    [InlineData("paused")]
    [InlineData("limit")]
    [InlineData("equal")]
    public void No_node_is_reserved_if_that_would_not_help(string reason)
    {
        if (reason == "paused") Register("drawer-1", "node-a", "draw", configure: agent => agent.Status = AgentStatus.Inactive);
        if (reason == "limit") Submit(TenantId.Add("single", "first"));
        Fill();
        SubmitWith(TenantId.Add("single", "large"), reason switch { "too large" => "gpu=3", "equal" => "gpu=1", _ => "gpu=2" }, task =>
        {
            task.Capability = "draw";
            if (reason == "tag") task.Tags.Add("us");
            if (reason == "region") task.Region = "mars";
        });

        for (var round = 0; round < 30; round++)
        {
            Round();
            IsReserved.ShouldBeFalse();
        }
    }

    [Fact]
    public void A_cancelled_task_frees_its_node_at_once()
    {
        Reserve();
        End(Running[0].Id);

        Queue.Cancel(new CancelTasks { TaskId = "large" });

        Running.Count.ShouldBe(2);
    }

    [Fact]
    public void A_reservation_ends_when_the_agent_is_paused()
    {
        Reserve();
        End(Running[0].Id);

        Register("drawer-1", "node-a", "draw", configure: agent => agent.Status = AgentStatus.Inactive);
        Pass(seconds: 1);

        Running.Count.ShouldBe(2);
    }

    [Fact]
    public void A_parent_that_holds_a_part_of_the_node_gets_its_sub_tasks()
    {
        Reserve();
        End(Running[0].Id);
        var parent = Running.Single().Id;

        foreach (var id in (string[])["a", "b"]) SubmitWith(id, "gpu=1", task => task.ParentId = parent);

        Running.Select(task => task.Id).ShouldBe([parent, "a", "b"]);
    }

    [Fact]
    public void A_running_task_that_waits_for_a_small_one_is_no_deadlock()
    {
        Reserve();
        End(Running[0].Id);

        Pass(seconds: 30);
        Running.Count.ShouldBe(1);
        Pass(seconds: 32);

        Running.Count.ShouldBe(2);
    }

    [Theory]
    [InlineData("light", 3)]
    [InlineData("heavy", 30)]
    public void Large_tasks_without_end_leave_another_tenant_its_share(string tenant, int smallPerLarge)
    {
        Fill(tenant);
        for (var number = 0; number < 50; number++) SubmitWith(TenantId.Add("big", $"{number}"), "gpu=2");

        for (var round = 0; round < 150; round++) Round(tenant: tenant);

        var starts = Journal.Where(happened => happened.Assigned is not null).CountBy(happened => TenantId.TenantOf(happened.TaskId)).ToDictionary();
        starts["big"].ShouldBeGreaterThan(1);
        starts[tenant].ShouldBeGreaterThanOrEqualTo(starts["big"] * smallPerLarge);
    }

    private void Reserve()
    {
        Fill();
        SubmitWith("large", "gpu=2", task => task.Capability = "draw");
        for (var round = 0; round < 15 && !IsReserved; round++) Round();
        IsReserved.ShouldBeTrue();
    }

    private void Fill(string tenant = "")
    {
        for (var number = 0; number < 3; number++) SubmitSmall(tenant);
    }

    private int RoundsUntilStart(string id, int seconds = 1)
    {
        var rounds = 0;
        for (; rounds < 100 && Queue.FindOpen(id)!.Attempt is null; rounds++) Round(seconds);
        return rounds;
    }

    /// <summary>One small task arrives, and the oldest task with needs ends. So the two GPUs never become free together.</summary>
    private void Round(int seconds = 1, string tenant = "")
    {
        Pass(seconds);
        SubmitSmall(tenant);
        End(Running.First(task => task.Needs.Count > 0).Id);
    }

    private void SubmitSmall(string tenant) => SubmitWith(TenantId.Add(tenant, $"small-{++_tasks}"), "gpu=1");

    private void End(string id) => Complete(new AttemptId { TaskId = id, Token = Queue.FindOpen(id)!.Attempt!.Token });

    private void SubmitWith(string id, string need, Action<TaskRequest>? configure = null) => Submit(Task(id, configure: task =>
    {
        task.Needs.Add(need);
        configure?.Invoke(task);
    }));

    private void See()
    {
        Queue.Agents.Resources.SeeNodes(new Dictionary<string, IReadOnlyList<ResourceAmount>> { ["node-a"] = ResourceAmount.ReadAll(["gpu=2", "memory=8Gi"]) });
        Check();
    }
}
