using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Node.Diagnosis;
using AgentNet.Schedules;
using AgentNet.Storage.Replication;

namespace AgentNet.Tests.Diagnosis;

public sealed class DiagnosisRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 21, 12, 0, 0, TimeSpan.Zero);

    private readonly Statistics _statistics = new() { MaxOpen = 100, Totals = new Totals() };
    private NetworkHealth _network;

    public DiagnosisRulesTests() => _network = NetworkHealth.Unknown with { At = Now, Nodes = [Node("n1"), Node("n2")], Agents = [Agent("greeter-1"), Agent("greeter-2")], Statistics = _statistics };

    [Fact]
    public void Nothing_is_found_in_a_network_that_works() => Find().ShouldBeEmpty();

    [Theory]
    [InlineData(23, "writes-lost")]
    [InlineData(25, null)]
    public void Lost_writes_are_shown_for_a_day(int hours, string? rule)
    {
        _network = _network with { LostWritesAt = Now.AddHours(-hours) };

        Find().Select(finding => finding.Rule).SingleOrDefault().ShouldBe(rule);
    }

    [Fact]
    public void A_node_that_does_not_answer_may_be_removed()
    {
        _network = _network with { Nodes = [Node("n1"), Node("n2") with { IsReachable = false }] };

        var finding = Find().ShouldHaveSingleItem();
        (finding.Level, finding.Subject, finding.Command).ShouldBe((FindingLevel.Wrong, "n2", "agentnet down n2"));
    }

    [Theory]
    [InlineData("a,a,b", "a")]
    [InlineData("a,b,c", null)]
    [InlineData("a,a,b,b,c", null)]
    [InlineData(",,", null)]
    public void A_zone_with_a_majority_of_the_replicas_is_a_warning(string zones, string? subject)
    {
        var nodes = zones.Split(',').Select((zone, index) => Node($"n{index}") with { Location = new("eu", zone), ReplicaAddress = $"n{index}:1" }).ToList();
        var replicas = nodes.ConvertAll(node => new ReplicaMember(node.ReplicaAddress, true, 1) { FreeBytes = 1 << 30 });
        _network = _network with { Nodes = nodes, Replicas = replicas };

        Find().Select(finding => finding.Subject).SingleOrDefault().ShouldBe(subject);
    }

    [Theory]
    [InlineData("ue", "region-missing")]
    [InlineData("eu", null)]
    [InlineData("edge", null)]
    [InlineData("", null)]
    public void A_task_for_a_region_without_nodes_or_workers_is_stuck(string region, string? rule)
    {
        _network = _network with
        {
            Nodes = [Node("n1") with { Location = new("eu", "") }],
            Agents = [(new RegisteredAgent { Id = "camera", Tags = { "region:edge" } }, AgentStatus.Active)],
            Pending = [new TaskInfo { Request = new TaskRequest { Id = "17", Capability = "greet", Region = region } }],
        };

        Find().Select(finding => finding.Rule).SingleOrDefault().ShouldBe(rule);
    }

    [Theory]
    [InlineData("greeter-3", "receiver-missing")]
    [InlineData("greeter-2", null)]
    [InlineData("greeter", null)]
    [InlineData("greeter@ada", null)]
    public void A_durable_message_for_a_removed_agent_is_stuck(string receiver, string? rule)
    {
        _network = _network with { Pending = [new TaskInfo { Request = new TaskRequest { Id = "17", Capability = ".message", Agent = receiver } }] };

        Find().Select(finding => finding.Rule).SingleOrDefault().ShouldBe(rule);
    }

    [Fact]
    public void Replicas_show_their_copies_and_warn_before_a_copy_no_longer_fits()
    {
        var replica = new ReplicaMember("a:1", IsReachable: true, AppliedEntry: 1) { StoreBytes = 500 << 20, FreeBytes = 700 << 20 };
        _network = _network with { Replicas = [replica] };
        Find().ShouldBeEmpty();

        _network = _network with { Replicas = [replica with { FreeBytes = 600 << 20 }] };
        Find().ShouldHaveSingleItem().Detail.ShouldContain("628 MB");

        _network = _network with { Replicas = [replica with { Copy = new(100 << 20, 500 << 20) }] };
        Find().ShouldHaveSingleItem().Detail.ShouldContain("100 of 500 MB");

        _network = _network with { Replicas = [replica with { Copy = new(0, 500 << 20) { Problem = "No room." } }] };
        Find().ShouldHaveSingleItem().Detail.ShouldBe("No room.");
    }

    [Fact]
    public void Tasks_without_an_active_agent_are_worse_than_the_paused_agents()
    {
        _statistics.Capabilities.Add(new WorkStatistics { Name = "greet", Queued = 3 });
        Find().ShouldBeEmpty("an active agent can take them");

        _network = _network with { Agents = [Agent("greeter-1", AgentStatus.Inactive), Agent("greeter-2", AgentStatus.Inactive)] };
        Find().Select(finding => (finding.Rule, finding.Command)).ShouldBe([("no-active-agent", "agentnet agents resume greeter"), ("agents-paused", "agentnet agents resume greeter")]);
        Find()[1].Detail.ShouldStartWith("all 2 agents");
    }

    [Fact]
    public void A_capability_is_failing_when_many_of_its_last_tasks_failed()
    {
        _network = _network with { History = [Counted(minutesAgo: 5, completed: 0, failed: 50), Counted(minutesAgo: 1, completed: 100, failed: 50), Counted(minutesAgo: 0, completed: 190, failed: 60)] };
        Find().ShouldBeEmpty("one in ten");

        _network = _network with { History = [.. _network.History, Counted(minutesAgo: 0, completed: 190, failed: 90)] };
        Find().ShouldHaveSingleItem().Detail.ShouldBe("40 of the last 130 tasks failed.");
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(15, false)]
    public void A_language_model_that_failed_lately_is_found(int minutesAgo, bool isFound)
    {
        var task = new TaskInfo { Request = new TaskRequest { Capability = "write" }, EndedAt = Now.AddMinutes(-minutesAgo).ToUnixTimeMilliseconds(), Problem = new Problem("model-failed", "No answer.") };
        _network = _network with { Failures = [task] };

        Find().Any(finding => finding.Rule == "model-failing").ShouldBe(isFound);
    }

    [Fact]
    public void A_crashing_task_is_found_with_all_its_crashes()
    {
        _network = _network with { Crashing = [new TaskInfo { Request = new TaskRequest { Id = "order-7" }, Crashes = 1, ExcusedCrashes = 2 }] };

        var finding = Find().ShouldHaveSingleItem();
        (finding.Rule, finding.Summary).ShouldBe(("task-crashing", "The process of task order-7 has died 3 times"));
        finding.Command.ShouldBe("agentnet task order-7 --timeline");
    }

    [Fact]
    public void Held_tasks_are_found_with_the_newest_reason()
    {
        var newest = new TaskInfo { Request = new TaskRequest { Id = "order-7", Capability = "order" }, Problem = new Problem("held", "'total' is missing.") };
        _network = _network with { Held = [new HeldTasks(3, newest)] };

        var finding = Find().ShouldHaveSingleItem();
        (finding.Summary, finding.Command).ShouldBe(("3 tasks for order are held", "agentnet tasks --held --capability order"));
        finding.Detail.ShouldStartWith("The newest is order-7: 'total' is missing.");
        finding.Detail.ShouldContain("`agentnet retry order-7`");
    }

    [Fact]
    public void A_mistake_in_code_is_found_with_its_remedy()
    {
        _statistics.Totals.Warnings.Add(Warning(hoursAgo: 2));

        var finding = Find().ShouldHaveSingleItem();
        (finding.Summary, finding.Command).ShouldBe(("The code of order has a mistake: call-changed", "agentnet explain call-changed"));
        finding.Detail.ShouldBe("12 times, last 2 h ago in task order-7: Give the call a key.");
    }

    [Fact]
    public void A_mistake_is_not_found_after_a_day_or_if_its_task_was_held()
    {
        _statistics.Totals.Warnings.Add([Warning(hoursAgo: 24), new WarningCount(Warning(hoursAgo: 0)) { WasHeld = true }]);

        Find().ShouldBeEmpty();
    }

    [Fact]
    public void A_schedule_that_is_late_is_worse_than_one_that_fails()
    {
        var failing = new ScheduleInfo("report", new Schedule(), IsPaused: false, Now.AddHours(1), Now.AddHours(-1), "report-1", TaskState.Failed, Failures: 2, new Problem("agent-error", "No data."), IsLate: false);
        _network = _network with { Schedules = [failing, failing with { Name = "cleanup", IsLate = true }] };

        Find().Select(finding => (finding.Rule, finding.Subject)).ShouldBe([("schedule-late", "cleanup"), ("schedule-failing", "report")]);
    }

    [Fact]
    public void A_service_with_two_versions_is_being_updated()
    {
        _network = _network with { Nodes = [Node("n1"), Node("n2") with { Version = "1.1.0" }] };

        Find().ShouldHaveSingleItem().Detail.ShouldStartWith("1.0.0 on n1; 1.1.0 on n2.");
    }

    [Fact]
    public void A_node_without_the_keys_of_the_others_is_found()
    {
        _network = _network with { Nodes = [Node("n1") with { HasSealKeys = true }, Node("n2")] };

        Find().ShouldHaveSingleItem().Detail.ShouldStartWith("n2 started without AgentNet:Seal:Keys.");
    }

    private IReadOnlyList<Finding> Find() => DiagnosisRules.FindAll(_network);

    private static WarningCount Warning(int hoursAgo) => new()
    {
        Capability = "order", Code = "call-changed", Count = 12, TaskId = "order-7", Message = "Give the call a key.",
        LastAt = Now.AddHours(-hoursAgo).ToUnixTimeMilliseconds(),
    };

    private static NodeHealth Node(string name) => new(name, "test", "1.0.0", IsReachable: true);

    private static (RegisteredAgent Agent, AgentStatus Status) Agent(string id, AgentStatus status = AgentStatus.Active) =>
        (new RegisteredAgent { Id = id, Name = "greeter", Capabilities = { "greet" } }, status);

    private static WorkSample Counted(int minutesAgo, long completed, long failed) =>
        new(Now.AddMinutes(-minutesAgo), completed, failed, 0, 0, new Dictionary<string, (long, long)> { ["greet"] = (completed, failed) });
}
