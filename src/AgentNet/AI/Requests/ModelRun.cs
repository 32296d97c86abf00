using System.Runtime.ExceptionServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests.Tools;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>One run of an agent, whose requests are numbered. A request that code sends without an agent is a run of its own.</summary>
/// <param name="prefix">Precedes the names of its steps.</param>
internal sealed class ModelRun(TaskModels models, string prefix)
{
    private readonly Lock _lock = new();
    private readonly HashSet<int> _numbers = [];
    private readonly HashSet<int> _answersWithFailure = [];
    private Exception? _failure;

    public TaskContext Context => models.Context;

    public string Prefix => prefix;

    /// <summary>Null without an agent.</summary>
    public AgentRunContext? Agent { get; init; }

    public Member? Member { get; init; }

    /// <summary>The loop that calls its functions, if that is known.</summary>
    public FunctionInvokingChatClient? Loop { get; init; }

    public RunPolicy Policy
    {
        get => field ??= models.PolicyOf(hasAgent: Agent is not null, isInFunction: Caller is not null);
        init;
    }

    /// <summary>Set if an earlier version of the agent has begun the run.</summary>
    public ResumedRun? Resumed { get; init; }

    /// <summary>False if its prompts may contain a sealed value. The rules of the task still apply then.</summary>
    public bool IsStored { get; } = models.MayStore();

    /// <summary>The call of another agent inside whose function it runs.</summary>
    public ModelCall? Caller { get; } = ModelCall.Current;

    /// <summary>Whether it is the very run that the application has called. Its options are made anew for each attempt.</summary>
    public bool IsOfCaller => Policy.IsOwnCall && prefix == "";

    /// <summary>The name for timelines and costs. Empty for the hosted agent itself.</summary>
    public string MemberName => Policy.AnswersTask || IsOfCaller ? "" : Member?.Name ?? Agent?.Agent.Name ?? "";

    /// <summary>The name that its member had in the first attempt, if known. A question for approval is recognized by that text.</summary>
    public string? AskingName { get; init; }

    public IModelHost? Host => Policy.IsHosted ? models.Host : null;

    private LoopGuard Guard => field ?? Interlocked.CompareExchange(ref field, new LoopGuard(), null) ?? field;

    public string MessageIdOf(int number) => AnswerId.Create(models.Context.TaskId, prefix, number);

    /// <summary>Whether the framework has made these options for this run. Any others may be shared by many tasks.</summary>
    public bool Owns(ChatOptions options) => Agent is { Agent: var agent } && FrameworkInternals.IsOfFramework(agent.GetType())
        && ((DurableChatClient.IsBelow(Loop!) && ClientLayers.IsOfOneAgent(Loop!)) || RunFinder.AreOf(agent, options) == true);

    /// <summary>Whether an answer takes the place of one that the code could not use, or follows such an answer.</summary>
    public bool FollowsRejection(int answer) => Enumerable.Range(1, answer).Any(number => models.Names.IsRejected(RunNames.StepOf(prefix, number)));

    public int TakeNumber()
    {
        var number = 1;
        lock (_lock)
            while (!_numbers.Add(number) || models.Names.IsRejected(RunNames.StepOf(prefix, number))) number++;
        return number;
    }

    /// <summary>Frees the number of a failed request. A layer may send it again, and a replay then finds that answer at the first try.</summary>
    public void ReturnNumber(int number)
    {
        lock (_lock) _numbers.Remove(number);
    }

    /// <summary>Returns the result of a call for the model. If the model only repeats its calls, the run ends at its next request.</summary>
    public object? CheckForLoop(ModelCall call, object? result)
    {
        if (Resumed is not null || !Policy.EndsLoops(models.Context.Options)) return result;

        result = Guard.Check(call.Answer, call.Content, call.Function, result);
        if (Guard.Failure is { } loop) Fail(loop);
        return result;
    }

    public void NoteFailedCall(ModelCall call)
    {
        lock (_lock) _answersWithFailure.Add(call.Answer);
    }

    /// <summary>Counts the answers in a row before a call of which a function has failed.</summary>
    public int CountFailuresBefore(ModelCall call)
    {
        lock (_lock) return Enumerable.Range(1, call.Answer).TakeWhile(back => _answersWithFailure.Contains(call.Answer - back)).Count();
    }

    /// <summary>Ends the run at its next request or function. The loop would only report an exception of a function to the model.</summary>
    public void Fail(Exception error)
    {
        _failure ??= error;
        models.NoteFailure(error);
        if (Member is { FailsInSilence: true }) models.Fail(error);
    }

    public async Task HaltIfEndedAsync()
    {
        await models.Context.TaskHistory.HaltIfEndedAsync();

        // A function that is running may finish although another member has failed. Otherwise it would run again.
        var ofAttempt = Caller is { HasFailedInside: false } ? null : models.Failure;
        if ((ofAttempt ?? _failure) is { } failure) ExceptionDispatchInfo.Throw(failure);
    }
}
