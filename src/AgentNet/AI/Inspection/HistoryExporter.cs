using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using AgentNet.Workflows;

namespace AgentNet.AI.Inspection;

/// <summary>Writes the history of a task as a <see cref="HistoryFile"/>.</summary>
internal sealed class HistoryExporter(
    TaskClient tasks, HistoryStore histories, PayloadStore payloads, ConversationLog log, ITurnSource journal, TimeProvider clock)
{
    public async Task<string> ExportAsync(string taskId, CancellationToken cancellationToken)
    {
        var task = await tasks.GetAsync(taskId, cancellationToken);
        var id = Tenant.Current.Enter(taskId);
        var stored = await histories.ReadAsync(id, cancellationToken);
        if (stored.NextRow == 0 || task.Request is { Capability: RunWorkflow.Capability } or { Input.ContentType: not ("" or ChatInput.ContentType) })
        {
            throw new AgentNetException(
                "invalid-request", $"Task '{taskId}' has no history that a test could replay. Export a sleeping task of an agent in .NET, not a workflow.");
        }

        var replayed = stored.Entries.Where(entry => entry is { Request: null, RequestFailed: null });
        var row = new HistoryRow { Entries = { replayed.Select(entry => entry.Clone()) } }.With(stored.Defaults);
        foreach (var end in row.Entries.Select(entry => entry.Ended).Where(end => end is { Result.IsEmpty: true, Failure: null, TaskId: not "" }))
        {
            // The history only refers to large results, and to answers of conversations.
            var subTask = await tasks.GetAsync(end.TaskId, cancellationToken);
            end.Result = ByteString.CopyFrom((await payloads.ReadAsync(subTask.Result, cancellationToken)).Span);
        }

        var values = new SortedDictionary<string, JsonElement>(StringComparer.Ordinal);
        // The marks of signals for all have no content.
        foreach (var (name, small) in stored.Values.Where(value => !value.Key.StartsWith("signal ", StringComparison.Ordinal)))
            if ((small ?? await payloads.FindAsync(id, name, cancellationToken)) is { } content) values[name] = JsonElement.Parse(content);
        if (Slots.OfStep(Slots.TeamSessionStep) is var slot && values.TryGetValue(slot, out var beginning))
            values[slot] = await AddMessagesAsync(beginning, ExchangeServices.OwnerOf(task.Request), cancellationToken);

        var input = await tasks.Inputs.ReadAsync(task.Request, cancellationToken);
        if (ChatInput.Is(task.Request.Input))
            input = ChatInput.Read(input).ToInput(await tasks.FindInputSchemaAsync(task.Request.Capability, cancellationToken));

        var file = new HistoryFile(
            HistoryFile.NewestFormat,
            id,
            task.Request.Capability,
            AgentId.IsConversation(task.Request.Agent) ? task.Request.Agent : "",
            [.. task.Labels],
            task.AsleepSince > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(task.AsleepSince) : clock.GetUtcNow(),
            JsonElement.Parse(input.Span),
            values,
            JsonElement.Parse(JsonFormatter.Default.Format(row)))
        {
            Person = task.Request.Person == "" ? null : task.Request.Person,
        };
        return JsonSerializer.Serialize(file, HistoryFile.Options);
    }

    /// <summary>A team notes the session with which its exchange has begun. A test has no log from which to read its messages.</summary>
    private async Task<JsonElement> AddMessagesAsync(JsonElement beginning, string conversation, CancellationToken cancellationToken)
    {
        if (!beginning.TryGetProperty("session", out var session) || !MessageLists.AreIn(session)) return beginning;

        var messages = new SessionMessages(log, new MessageCache(clock), conversation, await journal.ReadTurnsAsync(conversation));
        var json = JsonObject.Create(beginning)!;
        json["session"] = JsonObject.Create(await messages.ExpandAsync(session, cancellationToken));
        return JsonSerializer.SerializeToElement(json);
    }
}
