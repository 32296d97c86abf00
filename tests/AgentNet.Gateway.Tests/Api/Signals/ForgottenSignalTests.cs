using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Signals;

public sealed class ForgottenSignalTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private volatile bool _isStuck;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_signals_that_a_persons_work_has_sent_taken_or_was_woken_by_are_forgotten()
    {
        await using var app = await StartAsync();
        var (tasks, signals) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());
        await tasks.RunAsync(RequestOf("ada", "send", "sent-by-ada"));
        await tasks.RunAsync(RequestOf("ben", "send", "sent-by-ben"));
        await signals.SendAsync("note", "taken-by-ada", "private", id: "taken");
        await tasks.RunAsync(RequestOf("ada", "wait", "taken-by-ada"));
        await tasks.SubmitAsync(RequestOf("ada", "wait", "meant-for-ada"));
        await Wait.UntilAsync(() => signals.ListWaitingAsync(), waiting => waiting.Count == 1);
        _isStuck = true;
        await signals.SendAsync("note", "meant-for-ada", "private", id: "meant");

        await app.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("ada");

        (await signals.SendAsync("note", "meant-for-ada", "private", id: "meant")).Existing.ShouldBeTrue();
        (await signals.ListAsync()).ShouldHaveSingleItem().Signal.ShouldBe("note/sent-by-ben");
        var database = app.Services.GetRequiredService<Database>();
        (await database.ReadAsync(db => db.ReadListAsync<string>($"SELECT topic FROM signals", default))).ShouldAllBe(topic => !topic.Contains("ada"));
        (await database.ReadAsync(db => db.ReadListAsync<string>($"SELECT owner FROM payloads WHERE owner LIKE 'signal %'", default))).ShouldHaveSingleItem();
    }

    private static TaskRequest RequestOf(string person, string capability, string key) =>
        new() { Capability = capability, Person = person, Input = Payload.FromObject(key) };

    private Task<WebApplication> StartAsync() => GatewayNode.StartAsync(
        _folder.Path,
        net => net
            .AddAgent("sender", "send", (string key, TaskContext context) => context.SignalAsync("note", key, "private"))
            .AddAgent("waiter", "wait", async (string key, TaskContext context) =>
            {
                if (_isStuck) await Task.Delay(Timeout.Infinite, context.CancellationToken);
                return await context.WaitForAsync<string>("note", key);
            }),
        ("AgentNet:Defaults", TestDefaults.Newest));
}
