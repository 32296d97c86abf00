using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Schemas;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using Json.Pointer;

namespace AgentNet.Tasks;

/// <summary>Replaces the references in an input by the results of other tasks, see <see cref="ResultOf"/>.</summary>
internal sealed class InputResolver(TaskClient tasks, PayloadStore payloads)
{
    private static readonly JsonWriterOptions AsIs = new() { SkipValidation = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the input of a task for its agent, with the results that it refers to. Waits while the database does not answer.</summary>
    /// <exception cref="PermanentTaskException">A result no longer exists, has no such part, or is too large.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        var input = await payloads.ReadAsync(task.Input, cancellationToken);
        if (!task.UsesResults) return input;

        using var json = JsonDocument.Parse(input);
        var results = new Dictionary<string, JsonElement?>();
        foreach (var id in InputReference.FindAll(json.RootElement).Select(reference => reference.TaskId).Distinct())
            results.Add(id, await ReadResultAsync(task.FindStoredId(id), task, cancellationToken));

        var filled = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(filled, AsIs)) Fill(json.RootElement, results, writer);
        return filled.WrittenMemory;
    }

    private static void Fill(JsonElement json, Dictionary<string, JsonElement?> results, Utf8JsonWriter writer)
    {
        if (InputReference.Read(json) is { } reference)
        {
            var value = Find(reference, results[reference.TaskId]);
            if (writer.BytesCommitted + writer.BytesPending + value.Length > PayloadStore.MaxSize)
            {
                throw new PermanentTaskException(
                    "payload-too-large",
                    $"With the results of other tasks, the input has more than {PayloadStore.MaxSize} bytes. "
                    + $"Refer to parts of them, such as {reference.TaskId}/title.");
            }

            writer.WriteRawValue(value, skipInputValidation: true);
        }
        else if (json.ValueKind == JsonValueKind.Object)
        {
            writer.WriteStartObject();
            foreach (var member in json.EnumerateObject())
            {
                writer.WritePropertyName(member.Name);
                Fill(member.Value, results, writer);
            }

            writer.WriteEndObject();
        }
        else if (json.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (var item in json.EnumerateArray()) Fill(item, results, writer);
            writer.WriteEndArray();
        }
        else
        {
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(json), skipInputValidation: true);
        }
    }

    /// <summary>Returns the part of a result that an input refers to, or null if that task did not complete, as in workflows.</summary>
    private static ReadOnlySpan<byte> Find(InputReference reference, JsonElement? result)
    {
        if (result is not { } whole) return "null"u8;

        return JsonPointer.Parse(reference.Path).Evaluate(whole) is { } part
            ? JsonMarshal.GetRawUtf8Value(part)
            : throw new PermanentTaskException(
                "template-unresolved", $"The result of task '{reference.TaskId}' has no '{reference.Path}'. See it with: agentnet task {reference.TaskId}");
    }

    private async Task<JsonElement?> ReadResultAsync(string taskId, TaskRequest reader, CancellationToken cancellationToken)
    {
        var ended = await FindOutcomeAsync(taskId, cancellationToken);
        if (ended is { State: not TaskState.Completed }) return null;

        // The result of a deleted conversation is gone, although its task may still be known.
        if (ended?.Result is not { } result)
            throw new PermanentTaskException("payload-missing", $"The result of task '{taskId}' was deleted.");

        if (reader.May is { } may && tasks.Options.Has(Change.KeysAreNarrow)) await RequireReadableAsync(taskId, reader.Client, may, cancellationToken);

        // The input of a worker is read outside of any attempt.
        if (ended.Untrusted is { } read) await tasks.MarkAsync(new MarkTask { TaskId = reader.Id, Sources = read }, cancellationToken);

        var content = await payloads.ReadAsync(result, cancellationToken);
        return result.ContentType == "" ? JsonElement.Parse(content.Span) : JsonSerializer.SerializeToElement(Encoding.UTF8.GetString(content.Span));
    }

    /// <summary>A narrow key must not get a result by passing it through a capability of its own.</summary>
    private async Task RequireReadableAsync(string taskId, string client, CapabilityList may, CancellationToken cancellationToken)
    {
        var source = (await Retry.WhileUnavailableAsync(() => tasks.GetAsync(taskId, cancellationToken), cancellationToken)).Request;
        if ((client == "" || source.Client != client) && !KeyLimits.Covers(may.Names, source))
            throw new PermanentTaskException(Problem.NotAllowed, $"The input refers to a result of '{source.Capability}', which its client may not read.");
    }

    private async Task<TaskEnded?> FindOutcomeAsync(string taskId, CancellationToken cancellationToken)
    {
        try
        {
            return await tasks.WaitAsync(taskId, cancellationToken);
        }
        catch (AgentNetException unknown) when (unknown.Code == "unknown-task")
        {
            return null;
        }
    }
}
