using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using AgentNet.Agents;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// What the approvers of a function call are asked about, as it was before the first question. The history keeps it with that
/// question's text. Whatever an update changes, the function gets these values or does not run.
/// </summary>
/// <param name="Arguments">All arguments with their defaults.</param>
/// <param name="Declared">The part of these that the function has declared, if that is less.</param>
/// <param name="SchemaHash">Tells whether an update has changed the parameters.</param>
/// <param name="OwnDemands">Those of the function itself. The verdict has those of the rules.</param>
internal sealed record ApprovalRecord(JsonElement Arguments, JsonElement? Declared, string SchemaHash, ApprovalRecord.Demand[] OwnDemands)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Encoder = AgentJson.Options.Encoder,
    };

    public static ApprovalRecord Of(AIFunction function, AIFunctionArguments arguments, IEnumerable<Addressee?> demands)
    {
        var reader = new ArgumentReader(function);
        var (all, declared) = (reader.Read(arguments, onlyDeclared: false), reader.Read(arguments, onlyDeclared: true));
        return new ApprovalRecord(
            JsonSerializer.SerializeToElement(all, Json),
            JsonNode.DeepEquals(all, declared) ? null : JsonSerializer.SerializeToElement(declared, Json),
            HashOf(function),
            [.. demands.Select(to => new Demand(to, to?.Terms))]);
    }

    /// <summary>Returns null if an operation has none, like all that a release before 0.5 has stored.</summary>
    public static ApprovalRecord? Read(OperationBegun? begun) =>
        begun?.Approval is { } stored ? JsonSerializer.Deserialize<ApprovalRecord>(stored.Json, Json) : null;

    public StoredApproval ToStored(string step) => new() { Step = step, Json = JsonSerializer.Serialize(this, Json) };

    /// <summary>Returns the record for a call that begins anew with the edits as its own arguments.</summary>
    public ApprovalRecord WithEdits(JsonElement? edits) => this with
    {
        Arguments = ApprovalCall.ApplyEdits(Arguments, edits), Declared = Declared is { } declared ? ApprovalCall.ApplyEdits(declared, edits) : null,
    };

    public Addressee?[] ListDemands() => [.. OwnDemands.Select(demand => demand.To is null ? null : demand.To with { Terms = demand.Terms })];

    /// <summary>Returns the arguments with which the function gets the recorded values, and why it would not if that is so.</summary>
    /// <param name="edits">What an approver has changed, if anything.</param>
    public (AIFunctionArguments Arguments, string? Problem) Bind(
        AIFunction function, AIFunctionArguments arguments, JsonElement? edits, AgentNetOptions options)
    {
        var reader = new ArgumentReader(function);
        var comparer = new ArgumentComparer(function.JsonSchema) { AllowsRemovedParameters = !options.Has(Change.RemovedParametersHold) };
        var approved = JsonObject.Create(Declared ?? Arguments)!;

        // Most calls run with the model's own values. The others get the defaults that the approver has read.
        var bound = comparer.FindDifference(approved, reader.Read(arguments, onlyDeclared: true)) is null ? arguments : AddDefaults(arguments);
        var problem = bound == arguments ? null : comparer.FindDifference(approved, reader.Read(bound, onlyDeclared: true));
        if (edits is not { } changed) return (bound, problem);

        var edited = Replace(arguments, ApprovalEdit.Apply(changed, bound));
        if (problem is not null || SchemaHash == HashOf(function)) return (edited, problem);

        foreach (var edit in changed.EnumerateObject()) approved[edit.Name] = JsonNode.Parse(edit.Value.GetRawText());
        return (edited, comparer.FindDifference(approved, reader.Read(edited, onlyDeclared: true)));
    }

    /// <summary>Returns a copy with other values. The originals are a part of the conversation.</summary>
    public static AIFunctionArguments Replace(AIFunctionArguments arguments, Dictionary<string, object?> values) =>
        new(values) { Services = arguments.Services, Context = arguments.Context };

    private static string HashOf(AIFunction function) => TaskIds.Hash(JsonMarshal.GetRawUtf8Value(function.JsonSchema).ToArray());

    private static JsonNode? AddDefaults(JsonNode? given, JsonNode? approved)
    {
        if (given is JsonArray items && approved is JsonArray approvedItems)
            foreach (var (item, approvedItem) in items.Zip(approvedItems)) AddDefaults(item, approvedItem);
        if (given is not JsonObject fields || approved is not JsonObject approvedFields) return given;

        foreach (var (name, value) in approvedFields)
        {
            if (ArgumentComparer.FindName(fields, name) is { } known) AddDefaults(fields[known], value);
            else fields[name] = value?.DeepClone();
        }

        return given;
    }

    private AIFunctionArguments AddDefaults(AIFunctionArguments arguments)
    {
        var values = new Dictionary<string, object?>(arguments);
        foreach (var (name, approved) in JsonObject.Create(Arguments)!)
        {
            var value = values.TryGetValue(name, out var given) ? AddDefaults(ArgumentReader.ToJson(given), approved) : approved;
            values[name] = JsonSerializer.SerializeToElement(value, Json);
        }

        return Replace(arguments, values);
    }

    internal sealed record Demand(Addressee? To, ApprovalTerms? Terms);
}
