using System.Diagnostics;
using System.Text;
using AgentNet.Exchanges;
using AgentNet.ModelSteps;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Passes on the answer of a hosted agent as it is written, and adds its calls to the transcript.</summary>
internal sealed class AnswerCollector(TaskContext context, ModelFiles files) : ICallObserver
{
    // Parts of an answer are sent no more often than this, since each is an event that is stored.
    private static readonly TimeSpan PartInterval = TimeSpan.FromMilliseconds(100);

    public bool HasFile { get; private set; }

    /// <summary>Returns the text of the answer.</summary>
    /// <param name="isJson">Whether only the last message counts, since text before a function call would break the JSON.</param>
    public async Task<string> CollectAsync(IAsyncEnumerable<AgentResponseUpdate> updates, bool isJson)
    {
        var (answer, sent, sentAt, lastMessage, lastStart) = (new StringBuilder(), 0, 0L, (string?)null, 0);
        await foreach (var update in updates)
        {
            await files.StoreAsync(update.Contents);
            if (context.Exchange is { } exchange) await exchange.AddAsync(update.MessageId, update.Role, update.Contents);
            if (update.Role == ChatRole.User) continue;

            HasFile |= update.Contents.Any(MessageFiles.IsStored);
            if (update.Text == "") continue;

            // The text after a function call begins a new paragraph.
            if (answer.Length > 0 && update.MessageId != lastMessage) lastStart = answer.Append("\n\n").Length;
            lastMessage = update.MessageId;
            answer.Append(update.Text);
            if (Stopwatch.GetElapsedTime(sentAt) > PartInterval) await SendAsync();
        }

        await SendAsync();
        return isJson ? answer.ToString(lastStart, answer.Length - lastStart) : answer.ToString();

        async ValueTask SendAsync()
        {
            if (sent < answer.Length && context.Exchange?.PublishesParts != true) await context.PartialAsync(answer.ToString(sent, answer.Length - sent));
            (sent, sentAt) = (answer.Length, Stopwatch.GetTimestamp());
        }
    }

    public void Answered(string messageId)
    {
    }

    public Task BeginCallAsync(ModelCall call) => ExchangeOf(call)?.BeginCallAsync() ?? Task.CompletedTask;

    public Task BeginApprovalAsync(ModelCall call) => ExchangeOf(call)?.BeginApprovalAsync() ?? Task.CompletedTask;

    public Task EndApprovalAsync(ModelCall call) => ExchangeOf(call)?.EndApprovalAsync() ?? Task.CompletedTask;

    public Task AddResultAsync(ModelCall call, object? result, HostedFileContent? file) =>
        ExchangeOf(call)?.AddResultAsync(new FunctionResultContent(call.Content.CallId, result), file) ?? Task.CompletedTask;

    private ExchangeWriter? ExchangeOf(ModelCall call) => call.IsOwn ? context.Exchange : null;
}
