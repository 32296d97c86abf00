using System.Text;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Answers;

/// <summary>Asks a model for JSON that fits a schema. Providers accept only schemas of objects, so a list becomes a field of one.</summary>
internal sealed class TypedAnswer(string schema)
{
    private readonly JsonElement _asked = JsonSerializer.SerializeToElement(new CapabilityFunction(new Capability { OutputSchema = schema }).OutputSchema);

    public ChatResponseFormat Format => ChatResponseFormat.ForJsonSchema(_asked, "result");

    /// <summary>Returns the JSON in an answer.</summary>
    /// <exception cref="PermanentTaskException">It does not fit the schema. The answer is stored, so another attempt would get the same.</exception>
    public string Read(string answer)
    {
        // Many models write a code block.
        var (start, end) = (answer.AsSpan().IndexOfAny('{', '['), answer.AsSpan().LastIndexOfAny('}', ']'));
        var json = start >= 0 && end > start ? AgentJson.TryParse(answer[start..(end + 1)]) : null;
        if (json is null) throw Refuse("it is not JSON");

        var expected = new PayloadSchema(schema);
        var violation = expected.FindViolation(Encoding.UTF8.GetBytes(json.ToJsonString()));
        if (violation is null) return json.ToJsonString(AgentJson.Options);

        return json.GetValueKind() == JsonValueKind.Object && json[CapabilityFunction.Result] is { } inner
            && expected.FindViolation(Encoding.UTF8.GetBytes(inner.ToJsonString())) is null
            ? inner.ToJsonString(AgentJson.Options)
            : throw Refuse(violation);
    }

    private static PermanentTaskException Refuse(string reason) => new(
        "schema-violation",
        $"The answer of the language model does not fit the type of the call: {NearestName.EndSentence(reason)} Use a model that supports structured output.");
}
