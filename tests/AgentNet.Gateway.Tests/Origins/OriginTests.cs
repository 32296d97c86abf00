using System.Data.Common;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Schedules;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Origins;

/// <summary>The table of docs/secure/origin.md: what travels along each way in which an agent can start work.</summary>
[NotUnder(Profile.Tenant, "Each row has a tenant of its own.")]
public sealed partial class OriginTests
{
    private const string All = "person only region budget labels";
    private const int Tokens = 5000;

    /// <summary>What arrives beside the tenant with the defaults of 0.2, and with those of 0.3. A person may read what is not hidden.</summary>
    private static readonly Row[] Table =
    [
        new("call", null, "CallOperation", All, All),
        new("keyed agent", null, "TextRun ExchangeClient", All, All),
        new("keyed agent without the person", Way.KeyedAgent, "", "only region labels hidden", "only region budget labels hidden"),
        new("sub-task of a client", null, "", "person region budget labels", All),
        new("start over", null, "", All, All),
        new("client", Way.Task, "", "person labels", $"{All} hidden"),
        new("retry", Way.Task, "RetryClient", "person labels", $"{All} hidden"),
        new("workflow", Way.Task, "WorkflowRun", "person labels", $"{All} hidden"),
        new("outbox", Way.Task, "OutboxSender", "person labels", $"{All} hidden"),
        new("signal of an outbox", Way.Trigger, "", "hidden", $"{All} hidden"),
        new("signal", Way.Trigger, "SignalClient", "hidden", $"{All} hidden"),
        new("schedule", Way.Schedule, "ScheduleClient ScheduleRunner", "hidden", $"{All} hidden"),
        new("durable message", Way.DurableMessage, "DurableSender", "person only labels hidden", $"{All} hidden"),
        new("durable message of a client", Way.DurableMessage, "", "person only labels hidden", $"{All} hidden"),
        new("durable broadcast", Way.DurableMessage, "", "person only labels hidden", $"{All} hidden"),
        new("durable message to a group", Way.DurableMessage, "", "person only labels hidden", $"{All} hidden"),
        new("handler of a durable message", Way.DurableMessage, "", "person labels", $"{All} hidden"),
        new("message", Way.Message, "MessageReceiver", "hidden", $"{All} hidden"),
        new("request", Way.Message, "", "hidden", $"{All} hidden"),
        new("broadcast", Way.Message, "", "hidden", $"{All} hidden"),
        new("message to a group", Way.Message, "", "hidden", $"{All} hidden"),
        new("handler of a message", Way.Message, "", "hidden", $"{All} hidden"),
        new("bid", Way.Bid, "CallRunner", "person only region labels hidden", $"{All} hidden"),

        // The region chooses the uplink by its tag. The other network has its own regions.
        new("uplink", null, "UplinkHost UplinkAgent", "labels hidden", "person only budget labels hidden"),
    ];

    /// <summary>These submit for clients and for the network itself, or only sub-tasks. WritingFirstTests has the way of ThreadClient.</summary>
    private static readonly string[] OtherSubmitters =
    [
        "AgentNetClient", "AgentServer", "BatchEndpoints", "NetworkTools", "PushNotifications", "ReplayClient", "TaskBudget", "TaskBudget.Caps",
        "TaskEndpoints", "TestNetwork", "ToolCalls", "WorkerCall", "WorkflowEndpoints",
        "CallOperation.Rules", "ConsentWait", "ThreadClient", "WorkerRuleCheck",
    ];

    [Theory]
    [InlineData("0.2")]
    [InlineData(TestDefaults.Newest)]
    public async Task Each_way_passes_on_what_the_table_says(string defaults)
    {
        await using var network = await OriginNetwork.StartAsync(defaults);
        List<string> found = [];

        foreach (var (index, row) in Table.Index())
        {
            using var tenant = Tenant.Use($"t{index}");
            var arrival = await StartAsync(network, "ann", new Start(row.Name, $"text{index}"));
            found.Add($"{row.Name}: {await DescribeAsync(network, row, $"t{index}", arrival)}");
        }

        found.ShouldBe(Table.Select(row => $"{row.Name}: {(defaults == "0.2" ? row.Released : row.Passed)}"));
    }

    [Theory]
    [InlineData("0.2", false)]
    [InlineData(TestDefaults.Newest, true)]
    public async Task Each_way_passes_on_that_its_work_has_read_something_untrusted(string defaults, bool leavesOrigin)
    {
        await using var network = await OriginNetwork.StartAsync(defaults);

        foreach (var (index, row) in Table.Index())
        {
            using var tenant = Tenant.Use($"t{index}");
            var start = new Start(row.Name, $"text{index}", Leaves: leavesOrigin && row.Way is not null, ReadsMail: true);
            (await StartAsync(network, "ann", start)).Untrusted.ShouldBe(["mail"], row.Name);
        }
    }

    [Fact]
    public void Each_way_and_each_file_that_submits_tasks_has_a_row()
    {
        var submitters = Directory.EnumerateFiles(RepositoryRoot.Find("src"), "*.cs", SearchOption.AllDirectories)
            .Where(path => !IsOutsideOfNodes().IsMatch(path) && Submission().IsMatch(File.ReadAllText(path))).Select(Path.GetFileNameWithoutExtension);

        Enum.GetValues<Way>().Except(Table.Select(row => row.Way).OfType<Way>()).ShouldBeEmpty();
        submitters.Except(Table.SelectMany(row => row.Files.Split(' '))).Except(OtherSubmitters).ShouldBeEmpty("Add a row for a new way to start work.");
    }

    [Theory]
    [InlineData("0.2")]
    [InlineData(TestDefaults.Newest)]
    public async Task A_person_cannot_cancel_what_an_agent_has_begun_and_their_cap_counts_only_their_request(string defaults)
    {
        await using var network = await OriginNetwork.StartAsync(defaults);

        foreach (var (index, row) in Table.Index().Where(row => row.Item.Name is not ("schedule" or "uplink")))
        {
            using var tenant = Tenant.Use($"t{index}");
            var arrival = await StartAsync(network, "capped", new Start(row.Name, $"text{index}"));

            using var person = CurrentPerson.Use("capped");
            Func<Task> cancel = () => network.Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = arrival.Task.Id });
            var code = (await Record.ExceptionAsync(cancel) as AgentNetException)?.Code;
            var isHidden = (defaults == "0.2" ? row.Released : row.Passed).EndsWith("hidden", StringComparison.Ordinal);
            if (!isHidden) code.ShouldBe("not-allowed", row.Name);
            var listed = await network.Get<TaskClient>().FindAsync(new FindTasks { Capability = "probe", Limit = 1 });
            listed.Count.ShouldBe(isHidden ? 0 : 1, row.Name);
            (await Should.ThrowAsync<AgentNetException>(() => network.Get<TaskClient>().CallAsync<string>("probe", "more"))).Code.ShouldBe("rate-limited");
        }
    }

    [Fact]
    public async Task Work_that_leaves_its_origin_has_only_the_tenant()
    {
        await using var network = await OriginNetwork.StartAsync(TestDefaults.Newest);

        foreach (var (index, row) in Table.Index().Where(row => row.Item.Way is not null || row.Item.Name == "keyed agent"))
        {
            using var tenant = Tenant.Use($"t{index}");
            var task = (await StartAsync(network, "ann", new Start(row.Name, $"text{index}", Leaves: true))).Task;

            (TenantId.TenantOf(task.Id), task.Person, task.Only, task.Region).ShouldBe(($"t{index}", "", null, ""), row.Name);
            task.Labels.ShouldNotContain("order=7", row.Name);
        }
    }

    [Fact]
    public async Task No_way_leads_to_a_capability_that_the_task_may_not_use()
    {
        await using var network = await OriginNetwork.StartAsync(TestDefaults.Newest);

        foreach (var way in (string[])["call", "keyed agent", "client", "outbox", "signal", "schedule", "durable message", "request", "bid"])
        {
            Func<Task> start = () => network.Get<TaskClient>().CallAsync<object>("start", new Start(way, "text"), new() { Only = [], MaxRetries = 0 });
            (await Should.ThrowAsync<AgentNetException>(start, way)).Code.ShouldBe("not-allowed", way);
        }

        network.Arrivals.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("0.2")]
    [InlineData(TestDefaults.Newest)]
    [NotUnder(Profile.Sealed, "The text could not be found before either.")]
    public async Task A_forgotten_person_leaves_their_text_only_in_places_that_the_answer_names(string defaults)
    {
        await using var network = await OriginNetwork.StartAsync(defaults);
        using var tenant = Tenant.Use("shop");
        var ways = Table.Select(row => row.Name).Append("dead letter").ToList();
        foreach (var (index, way) in ways.Index()) await StartAsync(network, "ann", new Start(way, $"marked{index}x"));
        await Wait.UntilAsync(() => FindMarksAsync(network.Home), found => found.Any(mark => mark.Table == "dead_letters"));

        var remains = string.Concat((await network.Get<ConversationClient>().ForgetPersonAsync("ann")).Remains);
        using (Tenant.Use("factory.shop")) await network.Far.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("factory|ann");

        var left = (await FindMarksAsync(network.Home)).Concat(await FindMarksAsync(network.Far)).Select(mark => $"{ways[mark.Index]} in {mark.Table}");
        string[] signals = defaults == TestDefaults.Oldest ? ["signal in payloads", "signal of an outbox in payloads"] : [];
        left.Distinct().Where(place => !place.StartsWith("keyed agent without the person", StringComparison.Ordinal))
            .ShouldBe(["bid in journal", .. signals], ignoreOrder: true);
        foreach (var place in (string[])["calls for bids", "signals", "schedules", "outbox", "CurrentPerson.Suppress()"]) remains.ShouldContain(place);
    }

    /// <summary>Returns when the work has arrived, and has ended.</summary>
    private static async Task<Arrival> StartAsync(OriginNetwork network, string person, Start start)
    {
        var options = new TaskCallOptions
        {
            Person = person, Only = ["probe", "far-probe", "workflow.run"], Region = "eu", Budget = new() { Tokens = Tokens }, MaxRetries = 0,
            Labels = new Dictionary<string, string> { ["order"] = "7" },
        };
        await network.Get<TaskClient>().CallAsync<object>("start", start, options);
        if (start.Way == "dead letter") return null!;

        await Wait.UntilAsync(() => network.Arrivals.ContainsKey(start.Text), start.Way);
        if (start.Way == "schedule") await network.Get<ScheduleClient>().RemoveAsync("often");
        var arrival = network.Arrivals[start.Text];
        if (start.Way != "uplink") await network.Get<TaskClient>().WaitAsync(arrival.Task.Id);
        return arrival;
    }

    private static async Task<string> DescribeAsync(OriginNetwork network, Row row, string tenant, Arrival arrival)
    {
        var (task, isFar) = (arrival.Task, row.Name == "uplink");
        var person = isFar ? "factory|ann" : "ann";
        TenantId.TenantOf(task.Id).ShouldBe(isFar ? $"factory.{tenant}" : tenant, row.Name);

        using var inTenant = Tenant.UseOrAll(TenantId.TenantOf(task.Id));
        using var asPerson = CurrentPerson.Use(person);
        var tasks = (isFar ? network.Far : network.Home).Services.GetRequiredService<TaskClient>();
        (string Name, bool HasArrived)[] fields =
        [
            ("person", task.Person == person),
            ("only", task.Only is { } only && !only.Names.Contains("start")),
            ("region", task.Region == "eu"),
            ("budget", arrival.Tokens <= Tokens),
            ("labels", task.Labels.Contains("order=7")),
            ("hidden", await Record.ExceptionAsync(() => tasks.GetAsync(task.Id)) is AgentNetException { Code: "unknown-task" }),
        ];
        return string.Join(' ', fields.Where(field => field.HasArrived).Select(field => field.Name));
    }

    /// <summary>Searches each column of each table for the marked texts.</summary>
    private static Task<List<(string Table, int Index)>> FindMarksAsync(WebApplication node)
    {
        var database = node.Services.GetRequiredService<Database>();
        var listing = new SqlPart(database.IsPostgres
            ? "SELECT CAST(table_name AS TEXT) FROM information_schema.tables WHERE table_schema = current_schema()"
            : "SELECT name FROM sqlite_master WHERE type = 'table'");
        return database.ReadAsync(db => Task.FromResult((
            from table in db.ReadList(ReadRow, $"{listing}")
            from text in db.ReadList(ReadRow, $"SELECT * FROM {new SqlPart(table)}")
            from Match mark in Mark().Matches(text)
            select (table, int.Parse(mark.Groups[1].Value, CultureInfo.InvariantCulture))).ToList()));

        static string ReadRow(DbDataReader row) => string.Join(' ', Enumerable.Range(0, row.FieldCount)
            .Select(index => row.GetValue(index) is byte[] bytes ? Encoding.Latin1.GetString(bytes) : $"{row.GetValue(index)}"));
    }

    [GeneratedRegex(@"marked(\d+)x")]
    private static partial Regex Mark();

    [GeneratedRegex(@"^(?! *//).*[tT]asks\.(Submit\w*|Run|RunStreaming|Call)Async[(<]", RegexOptions.Multiline)]
    private static partial Regex Submission();

    [GeneratedRegex(@"[/\\](samples|obj|AgentNet\.(Cli|Client|Templates))[/\\]")]
    private static partial Regex IsOutsideOfNodes();

    /// <param name="Way">Null for sub-tasks, which the coordinator knows as such.</param>
    /// <param name="Files">The files that submit its tasks.</param>
    private sealed record Row(string Name, Way? Way, string Files, string Released, string Passed);
}
