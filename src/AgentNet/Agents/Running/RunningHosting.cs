using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common;
using AgentNet.Messaging;

namespace AgentNet.Agents.Running;

internal static class RunningHosting
{
    private const string MissingTask = "agentnet.missing-task";

    public static IServiceCollection AddRunning(this IServiceCollection services) => services
        .AddSingleton<AgentRunner>()
        .AddSingleton<RunningCalls>()
        .AddSingleton<MessageReceiver>()
        .AddSingleton<CallJudge>()
        .AddSingleton<RuleNameCheck>()
        .AddSingleton<RuleStartCheck>()
        .AddHostedService(provider => provider.GetRequiredService<RuleStartCheck>())
        .AddScoped(_ => GetContext())
        .AddActor<Attempts>("attempts");

    /// <summary>Whether code has asked for the context outside of a task.</summary>
    public static bool IsMissingTask(Exception error) => error.Data.Contains(MissingTask);

    /// <summary>Gives the context to the functions of a model, and to other services of a task.</summary>
    private static TaskContext GetContext() => TaskContext.Current switch
    {
        null => throw new InvalidOperationException("TaskContext is a service only while an agent works on a task.") { Data = { [MissingTask] = true } },
        { TaskHistory: null } => throw new InvalidOperationException("TaskContext is a service only if the method of the capability takes it too."),
        var context => context,
    };
}
