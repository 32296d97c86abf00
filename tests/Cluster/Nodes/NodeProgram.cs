using System.Diagnostics;
using AgentNet;
using AgentNet.Agents;
using Microsoft.Extensions.AI;
using Support;

namespace ClusterTests.Nodes;

/// <summary>
/// The program of each process in the cluster: an ordinary node with agents whose results are easy to check. The setting "Agents"
/// lists them, so that a test can run several programs, and several versions of one.
/// </summary>
internal static class NodeProgram
{
    /// <summary>The agents if the setting is missing.</summary>
    public const string UsualAgents = "echo,sleep,block,fail,remember,greeter,wait,work,draw";

    /// <summary>The number of tasks for the capability "work" that may run at the same time.</summary>
    public const int WorkLimit = 5;

    /// <summary>The file in the folder "Runs" that ends all tasks for the capability "draw".</summary>
    public const string Drawn = "drawn";

    public static void Run(string[] settings)
    {
        var builder = WebApplication.CreateBuilder(settings);
        builder.Logging.AddFilter("Microsoft", LogLevel.Error).AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));

        builder.Configuration["akka:loglevel"] = "INFO";

        // Allow push notifications to the clients of the tests, which run on this machine.
        builder.Configuration["AgentNet:PrivateHosts:0"] = "127.0.0.1";

        // The ports that NodeNetwork forwards to seeds stand for a cable, and not for a proxy beside the node.
        if (builder.Configuration["AgentNet:Seeds:0"] is not null) builder.Configuration["AgentNet:HasSidecar"] = "false";

        // For the story about limits.
        builder.Configuration["AgentNet:Tasks:Limits:work"] = $"{WorkLimit}";
        builder.Configuration["AgentNet:Resources:gpu"] = "1";

        // A program that is upgraded names no defaults, since the first releases would refuse the setting.
        if (!builder.Configuration.GetValue<bool>("IsUpgraded")) builder.UseTestDefaults();
        builder.AddAgentNet(net =>
        {
            foreach (var name in (builder.Configuration["Agents"] ?? UsualAgents).Split(',')) AddAgent(net, name);
            if (builder.Configuration["TokenFile"] is { } file)
                net.ConfigurePostgres((source, _) => source.UsePeriodicPasswordProvider(
                    (_, stop) => new(File.ReadAllTextAsync(file, stop)), TimeSpan.FromHours(1), TimeSpan.FromSeconds(5)));
        });
        var app = builder.Build();
        app.MapAgentNet();
        Footprint.Map(app);
        if (builder.Configuration["Agents"] == SupportChat.Name) app.MapAgentChat("/chat", SupportChat.Name);
        if (builder.Configuration["Agents"] == TicketDesk.Name) TicketDesk.Map(app);
        if (builder.Configuration["Agents"] == Clinic.Name) Clinic.Map(app);
        EndWithParent();
        app.Run();
    }

    private static AgentNetBuilder AddAgent(AgentNetBuilder net, string name) => name switch
    {
        "sleep" => net.AddAgent<Sleeper>(),
        "block" => net.AddAgent(name, "block", (int milliseconds) =>
        {
            Thread.Sleep(milliseconds);
            return milliseconds;
        }),
        "fail" => net.AddAgent(name, "fail", (int times, TaskContext task) =>
            task.Attempt > times ? times : throw new InvalidOperationException($"Attempt {task.Attempt} fails, as the task wants.")),
        "remember" => net.AddAgent(name, "remember", async (int number, TaskContext task) =>
        {
            var numbers = new List<int>();
            foreach (var turn in task.History) numbers.Add(await task.ReadAsync<int>(turn.Input));
            return numbers.Append(number).ToList();
        }),

        // The result names the versions of the program that did the part before the signal, and the part after it.
        "wait" => net.AddAgent(name, name, async (string signal, TaskContext task) =>
        {
            var version = net.Configuration["AgentNet:Version"] ?? "newest";
            var before = await task.Steps.OnceAsync("before", () => Task.FromResult(version));
            await task.WaitForAsync(signal, task.TaskId);
            return $"{before}, {version}";
        }),

        "work" => net.AddAgent(name, name, (int milliseconds, TaskContext task) => WorkAsync(milliseconds, net.Configuration, task)),
        "chat" => StandInModel.Add(net),
        SupportChat.Name => SupportChat.Add(net),
        Clinic.Name => Clinic.Add(net),
        "writer" => net.AddConfiguredModels().AddAgent(name, services => services.GetRequiredService<IChatClient>().AsAIAgent(name: name)),
        "shop" => Shop.Add(net),
        "courier" => Courier.Add(net),
        "sagas" => Sagas.Add(net),
        "refunds" => MailDesk.AddGuardedDesk(RefundDesk.Add(net)),
        TicketDesk.Name => TicketDesk.Add(net),
        ReleasedDesk.Name => ReleasedDesk.Add(net),
        "mail-desk" => MailDesk.Add(net),
        "order" => net.AddAgent<OrderAgent>(),
        "ledger" => net.AddAgent<Ledger>(),
        "clerk" => net.AddAgent<Clerk>(),
        "press" => net.AddAgent<Press>(),
        "traveller" => net.AddAgent<Traveller>(),
        "cashier" => net.AddAgent<Cashier>(),
        "vault" => net.AddAgent<Vault>(),
        "draw" => net.AddAgent<Painter>(),

        // These two run in different programs: the greeter calls the announcer, which calls an agent in the greeter's program.
        "greeter" => net.AddAgent(name, "greet", (Person person, TaskContext task) => task.CallAsync<string>("announce", $"Hello, {person.Name}!")),
        "announcer" => net.AddAgent(name, "announce", (string text, TaskContext task) => task.CallAsync<string>("echo", text.ToUpperInvariant())),
        _ => net.AddAgent(name, name, (string text) => text),
    };

    private static string GetFile(IConfiguration configuration, TaskContext task) => Path.Combine(configuration["Runs"]!, $"{task.TaskId}.{Guid.NewGuid():n}.{task.Capability}");

    /// <summary>Writes a file with the times at which the work began and ended.</summary>
    private static async Task<int> WorkAsync(int milliseconds, IConfiguration configuration, TaskContext task)
    {
        var began = DateTime.UtcNow.Ticks;
        await Task.Delay(milliseconds);
        await File.WriteAllTextAsync(GetFile(configuration, task), $"{began} {DateTime.UtcNow.Ticks}");
        return milliseconds;
    }

    // The standard input closes when the test's process ends, for whatever reason.
    private static void EndWithParent() => new Thread(() =>
    {
        while (Console.In.Read() >= 0) { }
        Process.GetCurrentProcess().Kill();
    }) { IsBackground = true }.Start();

    private sealed record Person(string Name);

    /// <summary>Writes a file when a task begins.</summary>
    [Agent("draw", Instances = 12)]
    private sealed class Painter(IConfiguration configuration)
    {
        [Capability("draw", Needs = "gpu=1")]
        public async Task<string> DrawAsync(string picture, TaskContext task)
        {
            await File.WriteAllTextAsync(GetFile(configuration, task), "");
            while (!File.Exists(Path.Combine(configuration["Runs"]!, Drawn))) await Task.Delay(50);
            return picture;
        }
    }

    [Agent("clerk", MaxConcurrency = 1)]
    private sealed class Clerk(IConfiguration configuration)
    {
        [Capability("stamp")]
        public Task<int> StampAsync(int milliseconds, TaskContext task) => WorkAsync(milliseconds, configuration, task);
    }

    [Agent("press", MaxConcurrency = 100)]
    private sealed class Press(IConfiguration configuration)
    {
        [Capability("press")]
        public Task<int> PressAsync(int milliseconds, TaskContext task) => WorkAsync(milliseconds, configuration, task);
    }

    // Enough instances for each node to have some.
    [Agent("sleep", Instances = 12)]
    private sealed class Sleeper
    {
        [Capability("sleep")]
        public static async Task<int> SleepAsync(int milliseconds, CancellationToken stop)
        {
            await Task.Delay(milliseconds, stop);
            return milliseconds;
        }
    }
}
