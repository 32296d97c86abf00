using AgentNet.Agents;

namespace AgentNet.People;

/// <summary>The call that an approval is about, as its tool will get it.</summary>
/// <param name="Tool">The name of the function or capability.</param>
/// <param name="Arguments">All arguments, with their defaults and with the edits of an earlier approver.</param>
/// <param name="Approvers">Each approval that the call needs, in order: "person", a role as "role:staff", or "key".</param>
public sealed record ApprovalCall(string Tool, JsonElement Arguments, IReadOnlyList<string> Approvers)
{
    /// <summary>The name of the payload that its question owns. Earlier releases would refuse a further field in the input.</summary>
    internal const string PayloadName = "approval";

    internal static ApprovalCall Read(byte[] json) => JsonSerializer.Deserialize<ApprovalCall>(json, JsonSerializerOptions.Web)!;

    internal static JsonElement ApplyEdits(JsonElement arguments, JsonElement? edits)
    {
        if (edits is not { } changed || JsonNode.Parse(arguments.GetRawText()) is not JsonObject edited) return arguments;

        foreach (var edit in changed.EnumerateObject()) edited[edit.Name] = JsonNode.Parse(edit.Value.GetRawText());
        return JsonSerializer.SerializeToElement(edited, AgentJson.Options);
    }

    internal byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, AgentJson.Options);
}
