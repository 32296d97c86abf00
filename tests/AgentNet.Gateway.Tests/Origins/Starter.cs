using AgentNet.Common.Tenants;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Schedules;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;
using AgentNet.Tenants;
using AgentNet.Workflows;
using Microsoft.Agents.AI;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Origins;

/// <summary>Passes a text to the <see cref="Probe"/>, in each way that there is to start work.</summary>
[Agent("starter", MaxConcurrency = 100)]
internal sealed class Starter(
    TaskClient tasks, MessageClient messages, GroupClient groups, BiddingClient bidding, ScheduleClient schedules, RetryClient retries, OutboxDb db,
    [FromKeyedServices("probe")] AIAgent probe)
{
    [Capability("start")]
    public async Task StartAsync(Start start, TaskContext context)
    {
        if (start.ReadsMail) await context.MarkUntrustedAsync("mail");
        using var scope = start.Leaves ? CurrentOrigin.Suppress() : null;
        await BeginAsync(start.Way, start.Text, context);
    }

    [MessageHandler("pass-on")]
    public Task PassOnAsync(string text) => SubmitAsync(text);

    private static TaskRequest Request(string text) => new() { Capability = "probe", Input = Payload.FromObject(text), MaxRetries = 0 };

    private Task BeginAsync(string way, string text, TaskContext context) => way switch
    {
        "call" => context.CallAsync<string>("probe", text),
        "keyed agent" => probe.RunAsync(text),
        "keyed agent without the person" => RunWithoutPersonAsync(text),
        "sub-task of a client" => tasks.RunAsync(new TaskRequest(Request(text)) { ParentId = context.TaskId }),
        "start over" => context.StartOverAsync(new Start("call", text)),
        "client" => SubmitAsync(text),
        "retry" => RetryAsync(text),
        "workflow" => tasks.SubmitAsync(WorkflowFile.Parse($"name: w\nstages:\n  - id: s\n    capability: probe\n    input: {text}", "w").ToTask("", [])),
        "outbox" => SaveAsync(() => db.SubmitTask("probe", text)),
        "signal of an outbox" => SaveAsync(() => db.SendSignal("probe", "key", text)),
        "signal" => context.SignalAsync("probe", "key", text),
        "schedule" => schedules.SaveAsync("often", new Schedule { Times = "every 1s", Task = Request(text) }),
        "durable message" => context.SendDurableAsync("probe", "probe", text),
        "durable message of a client" => messages.SendDurableAsync("probe", "probe", text),
        "durable broadcast" => context.BroadcastDurableAsync("probe", text, tag: "probes"),
        "durable message to a group" => InGroupAsync(() => groups.SendDurableAsync("probes", "probe", text)),
        "handler of a durable message" => context.SendDurableAsync("starter", "pass-on", text),
        "message" => context.SendAsync("probe", "probe", text),
        "request" => context.RequestAsync<string>("probe", "probe", text),
        "broadcast" => context.BroadcastAsync("probe", text, tag: "probes"),
        "message to a group" => InGroupAsync(() => groups.SendAsync("probes", "probe", text)),
        "handler of a message" => context.RequestAsync<object>("starter", "pass-on", text),
        "dead letter" => LoseAsync(text, context),
        "bid" => InGroupAsync(() => bidding.CallAsync("probes", NewTaskId.Create(), "probe", text)),
        "uplink" => context.CallAsync<string>("far-probe", text),
        _ => throw new PermanentTaskException("unknown-way", way),
    };

    private Task<SubmittedTask> SubmitAsync(string text) => tasks.SubmitAsync(Request(text));

    private Task<int> SaveAsync(Action add)
    {
        add();
        return db.SaveChangesAsync();
    }

    private async Task RunWithoutPersonAsync(string text)
    {
        using (CurrentPerson.Suppress()) await probe.RunAsync(text);
    }

    /// <summary>An operator retries a task that the agent has submitted.</summary>
    private async Task RetryAsync(string text)
    {
        var failed = await tasks.SubmitAsync(new TaskRequest(Request(text)) { Labels = { Probe.FailsFirst } });
        await tasks.WaitAsync(failed.Id);
        using (Tenant.UseTrusted(Tenant.Current.Name)) await retries.RetryAsync(failed.Id, new RetryOptions { Confirm = true });
    }

    private static async Task LoseAsync(string text, TaskContext context) =>
        (await Should.ThrowAsync<AgentNetException>(() => context.RequestAsync<string>("probe", "unknown", text))).Code.ShouldBe("unknown-message");

    private async Task InGroupAsync(Func<Task> work)
    {
        await groups.CreateAsync("probes");
        await groups.JoinAsync("probes", "probe-1");
        await work();
    }
}

internal sealed record Start(string Way, string Text, bool Leaves = false, bool ReadsMail = false);

internal sealed class OutboxDb(DbContextOptions<OutboxDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddAgentNetOutbox();
}
