using System.ComponentModel.DataAnnotations;
using System.Diagnostics;
using AgentNet;
using AgentNet.People;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace BrowserTests.Chats;

/// <summary>An application with a chat and an inbox, in a process that a story can kill. Its mails and payments are lines of files.</summary>
internal sealed class PurchasingNode(string modelUrl) : IAsyncDisposable
{
    /// <summary>The first argument with which this program runs the application instead of stories.</summary>
    public const string Command = "purchasing-node";

    private const string Ready = "ready";

    private static readonly Lock Files = new();

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("agentnet-purchasing-");
    private Process? _process;

    /// <summary>The same for each process, so that open pages find the next one.</summary>
    public Uri Url { get; } = new($"http://127.0.0.1:{Ports.Take()}");

    /// <summary>Each mail once. After a kill, the handler may get an event again.</summary>
    public List<(string Subject, string Link)> Mails => [.. Read("mails").Distinct().Select(line => line.Split('\t')).Select(mail => (mail[1], mail[2]))];

    public string[] Payments => Read("payments");

    public static async Task RunAsync(string[] settings)
    {
        var builder = WebApplication.CreateBuilder(settings);
        builder.Logging.ClearProviders();
        var manager = Addressee.Role("manager");
        var order = AIFunctionFactory.Create(Pay, "order").ApprovedBy(manager, "Order {item} for {amount} EUR?", editable: "amount");
        var rent = AIFunctionFactory.Create(Pay, "rent").ApprovedBy(manager.Within(TimeSpan.FromSeconds(8)), "Rent {item} for {amount} EUR?");
        builder.UseTestDefaults().AddAgentNet(net => net
            .AddConfiguredModels()
            .AddAgent("buyer", services => services.GetRequiredService<IChatClient>().AsAIAgent("You buy equipment.", tools: [order, rent]))
            .AddQuestionHandler(happened =>
            {
                var link = $"/approvals?question={Uri.EscapeDataString(happened.Question.Id)}";
                Append("mails", $"{happened.Id}\t{happened.Kind}: {happened.Question.Text}\t{link}");
                return Task.CompletedTask;
            }));

        var app = builder.Build();
        ChatApplication.MapPages(app);
        app.MapAgentChat("/chat", "buyer");
        await app.StartAsync();
        await app.WaitUntilReadyAsync();
        Console.WriteLine(Ready);

        // The input ends with the program that runs the stories, however that ends.
        await Console.In.ReadToEndAsync();

        static string Pay(string item, [Range(1, 5000)] decimal amount)
        {
            Append("payments", $"{item} {amount}");
            return "Paid.";
        }
    }

    public async Task StartAsync()
    {
        string[] arguments =
        [
            typeof(PurchasingNode).Assembly.Location, Command, $"--urls={Url}", "--AgentNet:DataFolder=data", "--AgentNet:Port=0",
            $"--Models:default:Endpoint={modelUrl}", "--Models:default:Name=small",
        ];
        _process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = _folder.FullName, RedirectStandardInput = true, RedirectStandardOutput = true,
        })!;
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)) is var line && line != Ready)
            if (line is null) throw new InvalidOperationException("The node has ended before it was ready.");
    }

    public async Task KillAsync()
    {
        if (_process is null) return;

        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Delete(recursive: true);
    }

    private static void Append(string file, string line)
    {
        lock (Files) File.AppendAllLines(file, [line]);
    }

    private string[] Read(string file) => Path.Combine(_folder.FullName, file) is var path && File.Exists(path) ? File.ReadAllLines(path) : [];
}
