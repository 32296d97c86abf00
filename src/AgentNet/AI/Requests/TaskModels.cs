using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests.Tools;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>What all agents and requests to models share during one attempt at a task.</summary>
internal sealed class TaskModels
{
    // The value says whether an agent has failed, and not only a request of the program's own code.
    private readonly ConcurrentDictionary<Exception, bool> _failures = [];
    private readonly ConcurrentQueue<(string Step, int Operations)> _answers = [];
    private readonly LoopGuard _handoffs = new();
    private Exception? _failure;

    public TaskModels(TaskContext context)
    {
        Context = context;
        Names = new RunNames(context.TaskHistory);
        Runs = new RunFinder(this);
        Prompts = new PromptRecorder(context);
        Logger = context.Services.GetRequiredService<ILogger<TaskModels>>();
    }

    /// <summary>Gets the exception of the method, or null if it has returned. A handler may throw another one.</summary>
    public event Action<Exception?>? MethodEnded;

    /// <inheritdoc cref="Find"/>
    public static TaskModels? Current => Find([]);

    public TaskContext Context { get; }

    public RunNames Names { get; }

    public RunFinder Runs { get; }

    public PromptRecorder Prompts { get; }

    public ILogger Logger { get; }

    /// <summary>Null if the task is that of a class.</summary>
    public IModelHost? Host { get; set; }

    /// <summary>Whether the task is that of an added agent.</summary>
    public bool IsHosting => Host is not null;

    /// <inheritdoc cref="RunPolicy.IsOwnCall"/>
    public bool IsOwnCall => Context.Find<TurnState>()?.Sent?.Caller?.Own is not null;

    /// <summary>The exception that ends the attempt, even if the framework swallows it.</summary>
    public Exception? Failure => _failure;

    public bool HasCompleted => Context.HasCompleted;

    /// <summary>Null where nothing is stored: outside of a task with a history, and below a layer that stores the request already.</summary>
    /// <param name="contents">The calls and results with which a function loop goes on.</param>
    public static TaskModels? Find(IEnumerable<AIContent> contents) => TaskContext.Current switch
    {
        not { TaskHistory: not null } => null,
        var context when StoredRequest.IsSending(context) || ModelMeter.IsCounting(context) => null,
        { HasEnded: false } context => context.Models,

        // Code may outlive its task, but the agents and loops of an unfinished attempt must stop, since the next attempt continues their work.
        { HasCompleted: false } context when context.Find<TaskModels>() is { } models
            && (AIAgent.CurrentRunContext is not null || contents.Any(models.Runs.Knows)) => models,
        _ => null,
    };

    /// <summary>Runs the method of a task.</summary>
    public static async Task<T> WatchAsync<T>(TaskContext context, Func<Task<T>> method)
    {
        try
        {
            var result = await method();
            if (context.Find<TaskModels>() is not { } models) return result;

            models.ThrowIfFailed();
            if (!models.IsHosting) models.CheckSwallowedFailures();
            if (!models.IsHosting) await new LeftOutCalls(models).CheckApprovedAsync();
            models.MethodEnded?.Invoke(null);
            return result;
        }
        catch (Exception error) when (context.Find<TaskModels>() is { } models)
        {
            if (error != models.Failure) models.ThrowIfFailed();
            models.MethodEnded?.Invoke(error);
            models.RejectLastAnswers(error);
            throw;
        }
    }

    /// <summary>Returns the policy of any run but one whose answer is the result of the task.</summary>
    public RunPolicy PolicyOf(bool hasAgent, bool isInFunction) =>
        RunPolicy.Of(IsHosting, hasAgent, isInFunction) is var policy && IsOwnCall ? policy with { IsOwnCall = true } : policy;

    /// <summary>Makes all further requests and functions throw. A sleep replaces a failure, which the next attempt meets again.</summary>
    public void Fail(Exception error)
    {
        NoteFailure(error);
        for (var call = ModelCall.Current; call is not null; call = call.Run.Caller) call.HasFailedInside = true;
        if (error is TaskSleepsException) _failure = error;
        else Interlocked.CompareExchange(ref _failure, error, null);
    }

    public void ThrowIfFailed()
    {
        if (_failure is { } failure) ExceptionDispatchInfo.Throw(failure);
    }

    /// <summary>Notes that a model or an agent has failed. The failure of an agent is not reported to the model that has called it as a function.</summary>
    public void NoteFailure(Exception error, bool isOfAgent = true) => _failures[error] = isOfAgent || _failures.GetValueOrDefault(error);

    public bool IsFailureOfAgent(Exception error) => _failures.GetValueOrDefault(error);

    /// <summary>Notes a call of any agent, local or keyed. If a team only hands the conversation around, the attempt ends.</summary>
    public void NoteCall(string member, FunctionCallContent call)
    {
        _handoffs.CheckHandoffs(member, call, Context.Options);
        if (_handoffs.Failure is { } loop) Fail(loop);
    }

    /// <summary>Whether the program's own code has thrown, and not because a model or an agent has failed.</summary>
    public bool MayBeAboutAnswer(Exception error) => !IsHosting && !TaskHistory.CausesOf(error).Any(_failures.ContainsKey);

    /// <summary>Notes that the code has received a final answer.</summary>
    public void NoteAnswer(string step) => _answers.Enqueue((step, Context.TaskHistory.BegunCount));

    /// <summary>Other programs read the store, so an opened value must get there only if the code returns it, or gives it to a hosted agent.</summary>
    public bool MayStore()
    {
        for (var scope = CodeScope.Current; scope is not null && (scope.Step is not null || !IsHosting); scope = scope.Step?.Scope)
        {
            if (!scope.HasOpenedSealedValue) continue;

            if (Context.TaskHistory.CurrentStep is null)
                Context.TaskHistory.Advise(CodeWarnings.NotDurable("request", "it may contain a sealed value, and is not stored. Ask inside a step."));
            return false;
        }

        return true;
    }

    /// <summary>A workflow turns the failure of a member into an event, so the method would return as if its team had answered.</summary>
    private void CheckSwallowedFailures()
    {
        if (Context.TaskHistory.Finder is not null || _failures.Keys.FirstOrDefault(IsCaughtByWorkflow) is not { } failure) return;

        if (Context.Options.Has(Change.SwallowedFailuresFail)) ExceptionDispatchInfo.Throw(failure);
        Context.TaskHistory.Advise(CodeWarnings.FailureSwallowed(Context.Capability));

        // The stack of an exception ends where it was caught last.
        static bool IsCaughtByWorkflow(Exception error) => error is not OperationCanceledException
            && new StackTrace(error).GetFrames() is [.., var last]
            && last.GetMethod()?.DeclaringType?.Namespace?.StartsWith("Microsoft.Agents.AI.Workflows", StringComparison.Ordinal) == true;
    }

    /// <summary>Code that throws because it cannot use an answer needs a new one. Answers on which a call, step or wait may depend always stay.</summary>
    private void RejectLastAnswers(Exception error)
    {
        if (error is OperationCanceledException or TaskPostponedException || !MayBeAboutAnswer(error) || Context.TaskHistory.IsBehind()) return;

        foreach (var (step, _) in _answers.Where(answer => answer.Operations == Context.TaskHistory.BegunCount)) Names.Reject(step);
    }
}

internal static class TaskModelsAccess
{
    extension(TaskContext context)
    {
        /// <summary>Only for a task with a history.</summary>
        public TaskModels Models => context.FindOrAdd(static owner => new TaskModels((TaskContext)owner));
    }
}
