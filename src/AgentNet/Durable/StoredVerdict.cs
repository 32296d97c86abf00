using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.People;

namespace AgentNet.Durable;

/// <summary>What the rules have decided about a call. The history keeps it as a value, which has no place in the order of a replay.</summary>
/// <param name="Key">The step of a function, or the slot of a sub-task.</param>
/// <param name="Hash">The hash of the arguments.</param>
/// <param name="Retries">The number of failed tasks that the task continues.</param>
internal sealed record StoredVerdict(string Key, string Tool, string Hash, int Retries)
{
    /// <summary>Begins the result of a call that a person has not approved.</summary>
    public const string Denied = "A person has refused this call.";

    /// <summary>The result of a call whose approval has expired. All releases show a result that begins in this way as denied.</summary>
    public const string Expired = $"Tool call invocation rejected. {ExpiredReason}";

    public const string ExpiredReason = "Nobody has approved it in time.";

    public const string Cancelled = "The question about this call was cancelled.";

    /// <summary>The name of the values.</summary>
    public const string Name = "verdict";

    /// <summary>The end of the ids of the questions before a sub-task.</summary>
    public const string ApprovalName = "call-approval";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>Null if they are too large, or must not be stored.</summary>
    [JsonIgnore]
    public JsonElement? Arguments
    {
        get => Text is null ? null : JsonElement.Parse(Text);
        init => Text = value?.GetRawText();
    }

    /// <summary>The message for the caller, if the call is refused.</summary>
    public string? Refusal { get; init; }

    public string AskReason { get; init; } = "";

    /// <summary>Those who must approve the call, one after the other. Null stands for clients with keys.</summary>
    [JsonIgnore]
    public Addressee?[] Approvers
    {
        get => Terms is null ? Addressees : [.. Addressees.Zip(Terms, (to, terms) => to is null ? null : to with { Terms = terms })];
        init
        {
            Addressees = value;
            Terms = Array.Exists(value, to => to?.Terms is not null) ? Array.ConvertAll(value, to => to?.Terms) : null;
        }
    }

    [JsonIgnore]
    public bool Asks => Addressees is not [];

    /// <summary>The key of the entry which says that the call does not run after all.</summary>
    [JsonIgnore]
    public string WithdrawalKey => $"{Key} withdrawn {Retries}";

    // As text, since the input of a capability may be null.
    [JsonInclude]
    private string? Text { get; init; }

    [JsonInclude]
    [JsonPropertyName("approvers")]
    private Addressee?[] Addressees { get; init; } = [];

    [JsonInclude]
    private ApprovalTerms?[]? Terms { get; init; }

    public static StoredVerdict Of(string key, string tool, JsonElement arguments, TaskRequest task) => new(key, tool, HashOf(arguments), task.RetryOf.Count)
    {
        Arguments = JsonMarshal.GetRawUtf8Value(arguments).Length <= PayloadStore.MaxInlineSize ? arguments : null,
    };

    public static StoredVerdict Read(RecordedOperation value) => JsonSerializer.Deserialize<StoredVerdict>(value.Begun.Value, Json)!;

    /// <summary>Returns the input of a sub-task as rules see it. One that is not JSON becomes a text in base64.</summary>
    public static JsonElement ReadInput(ReadOnlyMemory<byte> input)
    {
        try
        {
            return JsonElement.Parse(input.Span);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(input);
        }
    }

    /// <summary>Returns the message for the caller, or null if the person has approved.</summary>
    /// <param name="answer">Null if the question was cancelled.</param>
    public static string? FindDenial(Answer? answer) => answer switch
    {
        null => Cancelled,
        { Text: Question.Yes } => null,
        _ when answer == Answer.Expired => Expired,
        { Reason: null } => Denied,
        _ => $"{Denied} Their reason: {answer.Reason}",
    };

    public OperationBegun ToEntry() =>
        new() { Kind = OperationKind.Value, Name = Name, Identity = Key, Value = JsonSerializer.Serialize(this, Json), IsUnordered = true };

    public StoredVerdict ToWithdrawal() => new(WithdrawalKey, Tool, Hash, Retries) { Refusal = Denied };

    /// <summary>A retry of a failed task is judged anew. So is a call with a key whose input has changed, unless a person was asked about it.</summary>
    public bool HoldsFor(TaskRequest task, JsonElement input) => Retries == task.RetryOf.Count && (Asks || Hash == HashOf(input));

    /// <summary>Returns the input about which the person is asked, since that of a call with a key may change meanwhile.</summary>
    /// <exception cref="AgentNetException">It has changed, and the first one was not stored.</exception>
    public JsonElement RestoreInput(JsonElement input) => Hash == HashOf(input) ? input : Arguments ?? throw new AgentNetException(
        Problem.NotAllowed, $"The input of {Tool} has changed while it waited for its approval. Compute an input of more than 16 KiB in a step.");

    /// <summary>Returns the text of the questions before a sub-task.</summary>
    public string WriteQuestion(JsonElement input)
    {
        // Texts keep their quotation marks, so that one cannot pass for further arguments.
        var values = input.ValueKind == JsonValueKind.Object
            ? string.Join(", ", input.EnumerateObject().Select(field => $"{Quote(field.Name)}: {field.Value.GetRawText()}"))
            : input.ValueKind == JsonValueKind.Null ? "" : input.GetRawText();
        return $"{AskReason} Approve {Tool}{(values == "" ? "" : $" ({values})")}?".TrimStart();

        static string Quote(string name) => name.All(letter => char.IsLetterOrDigit(letter) || letter == '_') ? name : JsonSerializer.Serialize(name, Json);
    }

    private static string HashOf(JsonElement arguments) => TaskIds.Hash(JsonMarshal.GetRawUtf8Value(arguments).ToArray());
}
