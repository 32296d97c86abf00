using System.Collections.Concurrent;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>A node that runs whatever agent or method a test gives it. Each attempt creates its agent anew, as another process would.</summary>
public class PatternNode : NodeFixture
{
    public const string WakeUp = "wake-up";
    public const string Message = "Prepare my room.";

    private readonly ConcurrentDictionary<string, Func<TaskContext, object>> _code = [];

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    internal Task<Ended> RunAsync(Func<TaskContext, AIAgent> create, Action<TaskRequest>? configure = null) => RunAsync("hotel", create, configure);

    internal Task<Ended> RunMethodAsync(Func<TaskContext, Task<string>> method, Action<TaskRequest>? configure = null) => RunAsync("method", method, configure);

    /// <summary>Sleeps until the test sees that, and wakes the task.</summary>
    internal static Task SleepAsync(TaskContext context) => context.WaitForAsync(WakeUp, KeyOf(context));

    internal static string KeyOf(TaskContext context) => (context.Request.RetryOf.LastOrDefault() ?? context.TaskId)[^32..];

    protected virtual string Defaults => TestDefaults.Release;

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Tasks:RetryDelay", "00:00:00.01"), ("AgentNet:Tasks:SleepOnQuestions", "true"));
        builder.Configuration["AgentNet:Defaults"] = Defaults;
        builder.UseProfile();
        builder.AddAgentNet(net => net
            .AddAgent("hotel", services => (AIAgent)Invoke(services.GetRequiredService<TaskContext>()))
            .AddAgent("method", "method", (string _, TaskContext context) => (Task<string>)Invoke(context)));
        builder.Services.AddSingleton(new HistoryTimes { QuietAfterOutcome = TimeSpan.FromMilliseconds(300), ReplayTimeout = TimeSpan.FromSeconds(3) });
        return builder.Build();

        object Invoke(TaskContext context) => _code[KeyOf(context)](context);
    }

    /// <summary>Runs a task until it ends or is held. Whenever it sleeps, it gets its signal and its approvals.</summary>
    private async Task<Ended> RunAsync(string capability, Func<TaskContext, object> code, Action<TaskRequest>? configure)
    {
        var id = $"{Guid.NewGuid():n}";
        _code[id] = code;
        var request = new TaskRequest
        {
            Id = id, Capability = capability, Agent = TestProfile.Agent($"{capability}@{id}"), Input = Payload.FromObject(Message),
        };
        configure?.Invoke(request);
        await Tasks.SubmitAsync(request);

        var (inbox, questions) = (Services.GetRequiredService<InboxClient>(), new List<string>());
        for (var seen = 0; ;)
        {
            var task = await Wait.UntilAsync(() => Tasks.GetAsync(id), task => task.EndedAt > 0 || (task.AsleepSince > 0 && task.AttemptCount > seen));
            if (task.EndedAt > 0 || task.IsHeld) return new Ended(task, task.Result is null ? null : await Tasks.ReadAsync<string>(task.Result), questions);

            seen = task.AttemptCount;
            await Services.GetRequiredService<SignalClient>().SendAsync(WakeUp, id, "now");
            foreach (var question in await inbox.GetAsync(id))
            {
                questions.Add(question.Text);
                await inbox.AnswerAsync(question.Id, "yes");
            }
        }
    }

    internal sealed record Ended(TaskInfo Task, string? Answer, List<string> Questions)
    {
        public IEnumerable<string> Warnings => Task.Steps.Select(step => step.Name).Where(name => name.StartsWith("warning", StringComparison.Ordinal));
    }
}
