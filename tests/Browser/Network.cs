using System.Diagnostics;
using System.Text.Json.Nodes;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Workflows;

namespace BrowserTests;

/// <summary>Three nodes started by `agentnet dev`, a shop that has joined them, and a separate node with API keys.</summary>
internal sealed class Network : IAsyncDisposable
{
    public const string Key = "key-of-the-boss";
    public const string ReadOnlyKey = "key-of-a-guest";

    /// <summary>Pages of the network after <see cref="FillPagesAsync"/>, each with a text that shows that it is complete.</summary>
    public static readonly IReadOnlyList<(string Page, string Text)> FilledPages =
    [
        ("", "Newest failures"),
        ("tasks", "send-mail"),
        ("tasks/answered", "Kind regards"),
        ("tasks/refused", "refuses the connection"),
        ("tasks/unknown", "There is no task"),
        ("tasks/checkup", "Stages"),
        ("agents", "support"),
        ("agents/archivist", "archivist-1"),
        ("agents/support?try=answer-customer", "isUrgent"),
        ("workers/clock", "It is late."),
        ("cluster", "* decides which shard lives where"),
        ("inbox", "back?"),
        ("people", "Users with the newest tasks"),
        ("people?person=nobody", "There are no tasks."),
        ("conversations", "writer@ada"),
        ("conversations/writer@ada", "Kind regards"),
        ("workflows", "checkup"),
        ("schedule", "payment/17"),
        ("messages", "Decides on refunds"),
        ("state", "shop.open"),
        ("costs", "Costs"),
        ("logs?text=joined", "has joined"),
        ("audit", "tasks.end"),
        ("no-such-page", "There is no such page"),
    ];

    /// <summary>Pages of the node with keys, where nothing has happened.</summary>
    public static readonly IReadOnlyList<(string Page, string Text)> EmptyPages =
    [
        ("", "Nothing is wrong."),
        ("tasks", "There are no tasks yet."),
        ("workers", "The nodes start no workers."),
        ("inbox", "No agent is waiting for an answer."),
        ("conversations", "Start with"),
        ("workflows", "No workflow has run yet."),
        ("schedule", "Nothing is planned."),
        ("messages", "There are no groups."),
        ("state", "There is no shared state yet."),
    ];

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly string[] Customers = ["Ada Lovelace", "Alan Turing", "Grace Hopper", "李明", "Hubert Blaine Wolfeschlegelsteinhausenbergerdorff"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("agentnet-browser-");
    private readonly List<Process> _processes = [];
    private readonly CancellationTokenSource _closed = new();
    private AgentNetClient? _shop;

    /// <summary>The address of the dashboard that `agentnet dev` prints.</summary>
    public Uri Dashboard { get; private set; } = null!;

    /// <summary>The link to the dashboard of the node with keys. It signs in once.</summary>
    public Uri SignInLink { get; private set; } = null!;

    public AgentNetClient Shop => _shop!;

    public async Task StartAsync()
    {
        Dashboard = await RunAsync("nodes", "--nodes", "3", "--set", "AgentNet:HostedWorkers:clock:Command=echo 'It is late.'; sleep 600");
        SignInLink = await RunAsync("guarded", "--set", $"Gateway:ApiKeys:0={Key}", "--set", $"Gateway:ReadOnlyKeys:0={ReadOnlyKey}");

        Environment.SetEnvironmentVariable("AgentNet__Name", "shop");
        Environment.SetEnvironmentVariable("AgentNet__Service", "shop");
        Environment.SetEnvironmentVariable("AgentNet__Tasks__ChangedCalls", "hold");
        _shop = await AgentNetClient.JoinAsync(
            new Uri(Dashboard, "/").ToString(),
            net => net.AddAgent<Support>().AddAgent<Archivist>().AddAgent<Writer>().AddAgent<Postman>().AddAgent<Checkout>().AddAgent(HelpDesk.CreateAgent()));
        _ = KeepBusyAsync();
    }

    public async Task<string> AskAsync(CustomerQuestion question) =>
        (await Shop.Tasks.SubmitAsync(new TaskRequest { Capability = "answer-customer", Labels = { "shop=north" }, Input = Payload.FromObject(question) })).Id;

    /// <summary>Gives every page something to show.</summary>
    public async Task FillPagesAsync()
    {
        var question = new CustomerQuestion("Ada Lovelace", "Where is my parcel?");
        var checkup = JsonNode.Parse("""{"name":"checkup","stages":[{"id":"orders","capability":"look-up","input":"orders"},{"id":"mail","capability":"write","input":"${stages.orders.result}"}]}""");
        var delivery = JsonNode.Parse("""{"name":"delivery","stages":[{"id":"payment","wait-for":"payment/17"},{"id":"mail","capability":"write","input":"${stages.payment.result}"}]}""");
        await AskAsync(question with { Refund = 12.5 });
        await Task.WhenAll(
            EndAsync(new TaskRequest { Id = "answered", Capability = "answer-customer", Labels = { "shop=north" }, Input = Payload.FromObject(question) }),
            EndAsync(new TaskRequest { Id = "refused", Capability = "send-mail", Input = Payload.FromObject("bob@example.com") }),
            EndAsync(new TaskRequest { Id = "checkup", Name = "checkup", Capability = WorkflowAgent.Capability, Input = Payload.FromObject(new RunWorkflow(checkup!, [])) }),
            EndAsync(new TaskRequest { Agent = "writer@ada", Capability = "write", Input = Payload.FromObject("parcels") }),
            Shop.Messages.SendAsync("support-1", "no-such-message"),
            Shop.Tasks.SubmitAsync(new TaskRequest { Capability = "write", Input = Payload.FromObject("parcels"), StartAt = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds() }),
            Shop.Tasks.SubmitAsync(new TaskRequest { Id = "delivery", Name = "delivery", Capability = WorkflowAgent.Capability, Input = Payload.FromObject(new RunWorkflow(delivery!, [])) }),
            Shop.Signals.SendAsync("payment", "18"),
            Shop.Groups.CreateAsync("refunds", "Decides on refunds", ["write", "look-up"]),
            Shop.State.SetAsync("shop.open", true, durable: true));

        async Task EndAsync(TaskRequest request) => await Shop.Tasks.WaitAsync((await Shop.Tasks.SubmitAsync(request)).Id);
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        if (_shop is not null) await _shop.DisposeAsync();
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    /// <summary>Starts `agentnet dev` and returns the address of the dashboard that it prints.</summary>
    private async Task<Uri> RunAsync(string folder, params string[] options)
    {
        const string Announcement = "See what happens at ";
        var tool = Path.Combine(AppContext.BaseDirectory, "AgentNet.Cli.dll");
        var start = new ProcessStartInfo("dotnet", [tool, "dev", "--data", Path.Combine(_folder.FullName, folder), .. options]) { RedirectStandardOutput = true };
        start.Environment["AgentNet__Defaults"] = TestDefaults.Release;
        var process = Process.Start(start)!;
        _processes.Add(process);
        using var limit = new CancellationTokenSource(Patience);
        while (await process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            if (line.StartsWith(Announcement, StringComparison.Ordinal)) return new Uri(line[Announcement.Length..]);
        throw new InvalidOperationException($"agentnet dev has ended with exit code {process.ExitCode}.");
    }

    /// <summary>Submits questions of customers all the time, so that pages have something to show.</summary>
    private async Task KeepBusyAsync()
    {
        for (var turn = 0; !_closed.IsCancellationRequested; turn++)
        {
            try
            {
                await AskAsync(new CustomerQuestion(Customers[turn % Customers.Length], "Where is my parcel?"));
                if (turn % 3 == 0) await Shop.Tasks.SubmitAsync(new TaskRequest { Capability = "send-mail", Input = Payload.FromObject(turn % 4 == 0 ? "bob@example.com" : "eve@example.org") });
                await Task.Delay(1000, _closed.Token);
            }
            catch (Exception away) when (away is AgentNetException or OperationCanceledException)
            {
                // A node has just been killed.
            }
        }
    }
}
