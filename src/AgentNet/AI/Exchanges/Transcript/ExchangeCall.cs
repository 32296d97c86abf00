using System.Text;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>What the entries of an exchange say about one call of a function.</summary>
internal sealed class ExchangeCall(string key, FunctionCallContent content)
{
    /// <summary>The additional property of an edited call that has the arguments of the model.</summary>
    public const string ProposedProperty = "proposed";

    // The length that the strictest provider accepts.
    private const int CallIdLength = 9;

    /// <summary>The ids of its message and of the call, since some servers use the same id for a call in each answer.</summary>
    public string Key => key;

    /// <summary>The call as the model has made it.</summary>
    public FunctionCallContent Proposed => content;

    /// <summary>The call with the arguments that a person has changed, or null.</summary>
    public FunctionCallContent? Edited { get; private set; }

    /// <summary>The call as it runs.</summary>
    public FunctionCallContent Content => Edited ?? content;

    /// <summary>The index of the entry with its message; null if only notes have the call.</summary>
    public int? Entry { get; set; }

    public bool IsNoted { get; set; }

    /// <summary>The step of its function in the history of the task, if the call is noted.</summary>
    public string? Step { get; set; }

    /// <summary>True while it waits for approval, and false once it has been approved.</summary>
    public bool? AwaitsApproval { get; set; }

    public ChatMessage? Result { get; set; }

    public bool IsResultShown { get; set; }

    public bool IsUndone { get; set; }

    public ToolCallState State => IsUndone ? ToolCallState.Undone
        : Result?.Contents[0] is FunctionResultContent result ? CallResults.StateOf(result.Result)
        : ToolCallState.Pending;

    public static string KeyOf(string messageId, string callId) => $"{messageId} {callId}";

    /// <summary>Returns a call with an id that no call of another scope has.</summary>
    public static FunctionCallContent WithIdIn(string scope, FunctionCallContent call) =>
        new(TaskIds.Hash(Encoding.UTF8.GetBytes($"{scope} {call.CallId}"))[..CallIdLength], call.Name, call.Arguments);

    public void Edit(JsonElement edits) => Edited = new FunctionCallContent(content.CallId, content.Name, ApprovalEdit.Apply(edits, content.Arguments))
    {
        AdditionalProperties = new() { [ProposedProperty] = content.Arguments },
    };
}
