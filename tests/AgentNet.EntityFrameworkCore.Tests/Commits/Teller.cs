using System.Diagnostics;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Hosting;

namespace AgentNet.EntityFrameworkCore.Tests;

/// <summary>The program that <see cref="TransferTests"/> runs: an agent whose tool books transfers, and has one accident.</summary>
/// <param name="accident">What happens to this process, such as "kill after".</param>
/// <param name="at">The number of its transfer in which that happens.</param>
internal sealed class Teller(bool commitsOnce, string accident, int at) : IChatClient
{
    private int _transfers;

    /// <param name="args">The data folder, the connection string, the seed, "once" or "plain", and the accident with its number.</param>
    public static async Task RunAsync(string[] args)
    {
        var teller = new Teller(args[3] == "once", args[4], int.Parse(args[5]));
        var builder = TestHost.CreateBuilder(
            args[0], ("AgentNet:Seeds:0", args[2]), ("AgentNet:Service", "teller"), ("AgentNet:Name", $"teller-{Environment.ProcessId}"));
        builder.Services.AddDbContextFactory<BankDb>(options => ShopDatabase.Use(options, args[1]));
        builder.AddAgentNet(net => net.AddCommitLog<BankDb>().AddAgent("teller", services => teller.AsAIAgent(tools:
        [
            AIFunctionFactory.Create((int amount) => teller.TransferAsync(services.GetRequiredService<IDbContextFactory<BankDb>>(), amount), "transfer"),
        ])));
        using var host = builder.Build();
        await host.StartAsync();

        // It ends with the test, which keeps its input open.
        await Console.In.ReadToEndAsync();
    }

    public static void Signal(int process, string signal)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {process}"]);
        kill.WaitForExit();
    }

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        // Like a real model, it tries again after an error. So a failure that was reported and still commits shows as a double.
        var all = messages.ToList();
        AIContent answer = all[^1].Contents is [FunctionResultContent result] && int.TryParse($"{result.Result}", out _)
            ? new TextContent($"{result.Result}")
            : new FunctionCallContent($"{Guid.NewGuid():n}", "transfer", new Dictionary<string, object?> { ["amount"] = int.Parse(all[0].Text) });
        return Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [answer])));
    }

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (var update in (await GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private async Task<int> TransferAsync(IDbContextFactory<BankDb> contexts, int amount)
    {
        await using var db = await contexts.CreateDbContextAsync();
        var booking = await (commitsOnce ? db.CommitOnceAsync("transfer", BookAsync) : BookAsync());
        Suffer("after");
        return booking;

        async Task<int> BookAsync()
        {
            Suffer("before");
            var id = await db.BookAsync(amount);
            Suffer("within");
            return id;
        }

        void Suffer(string place)
        {
            // A transfer that is committed already does not reach all places.
            if (!accident.EndsWith(place) || Interlocked.Increment(ref _transfers) != at) return;

            Console.WriteLine(accident);
            if (accident.StartsWith("kill")) Process.GetCurrentProcess().Kill();
            else Signal(Environment.ProcessId, "STOP");
        }
    }
}
