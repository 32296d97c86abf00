using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests.Tools;
using AgentNet.Durable;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>A function call in an answer of a model.</summary>
/// <param name="answer">The number of that answer in its run.</param>
/// <param name="index">The position among the calls of that answer.</param>
internal sealed class ModelCall(ModelRun run, int answer, int index, FunctionCallContent content, AIFunction? function)
{
    /// <summary>The property that marks a call whose arguments are not a JSON object.</summary>
    public const string Unreadable = "unreadable";

    private static readonly AsyncLocal<ModelCall?> Running = new();

    /// <summary>The call whose function is running.</summary>
    public static ModelCall? Current
    {
        get => Running.Value;
        set => Running.Value = value;
    }

    public ModelRun Run => run;

    public int Answer => answer;

    public FunctionCallContent Content => content;

    /// <summary>Null if the request has offered no such function.</summary>
    public AIFunction? Function { get; set; } = function;

    public string Step { get; } = StepOf(run.Prefix, answer, index);

    public string MessageId => run.MessageIdOf(answer);

    public RunPolicy Policy => run.Policy;

    /// <summary>The name by which the model has called a function that has another one now, or null.</summary>
    public string? FormerName => (Function as RenamedFunction.Alias)?.Name;

    /// <summary>The call as its transcript gets it.</summary>
    public ExchangeWriter.Invocation Invocation => new(content, MessageId, Step, IsInOrder: Policy.LeadsCalls);

    public bool IsApproved { get; set; }

    /// <summary>What the rules over calls have decided, if any apply.</summary>
    public StoredVerdict? Verdict { get; set; }

    /// <summary>The approval, if it has edits or a reason.</summary>
    public Answer? Amendment { get; set; }

    public CallApproval Approval => field ??= new CallApproval(run.Context, this);

    /// <summary>Whether its edits have passed the rules, and these have been asked again after the last yes.</summary>
    public bool IsConfirmed { get; set; }

    /// <summary>Whether an agent inside its function has ended the attempt.</summary>
    public bool HasFailedInside { get; set; }

    public static string StepOf(string prefix, int answer, int index) => $"{prefix}function {answer - 1}.{index}";

    /// <summary>Returns the calls of an answer that its server has not run itself.</summary>
    public static List<FunctionCallContent> FindAll(ChatResponse answer)
    {
        var contents = answer.Messages.SelectMany(message => message.Contents).ToList();
        var done = contents.OfType<FunctionResultContent>().Select(result => result.CallId).ToHashSet();
        return [.. contents.OfType<FunctionCallContent>().Where(call => !call.InformationalOnly && !done.Contains(call.CallId))];
    }

    /// <summary>Whether the arguments of a call are not a JSON object. If so, the function must not run.</summary>
    public static bool IsUnreadable(FunctionCallContent call) => call.Arguments is null || call.AdditionalProperties?.ContainsKey(Unreadable) == true;
}
