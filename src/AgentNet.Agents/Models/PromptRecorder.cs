using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Definitions;
using AgentNet.History;
using AgentNet.Messages;
using AgentNet.Steps;
using Google.Protobuf;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Adds each request to the history of the task as the agent's own client gets it, and its failure. See docs/steps.md.</summary>
internal sealed class PromptRecorder(IChatClient model, TaskContext context, ModelFiles files, PromptStore store) : DelegatingChatClient(model)
{
    private const int HashBytes = 4;

    private readonly PromptWriter? _writer = context.TaskHistory.Services.Options.RecordSteps ? new PromptWriter(store, context.TaskHistory) : null;
    private TaskStep _step = new();

    /// <summary>Names the step of the following requests, and gives it the hash of the agent's own instructions.</summary>
    public void Begin(TaskStep step, ChatOptions? options)
    {
        _step = step;
        if (options?.Instructions is { } text) step.InstructionsHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashBytes);
    }

    /// <summary>Runs a check of an answer, and records the answer if the check rejects it.</summary>
    public void Check(ChatResponse answer, Action check)
    {
        try
        {
            check();
        }
        catch (Exception error)
        {
            var failed = new ModelRequestFailed { Message = error.Message };
            if (_writer is not null) failed.Answer = ByteString.CopyFrom(Write(answer));
            context.TaskHistory.AddDetails(new HistoryEntry { RequestFailed = failed });
            throw;
        }
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await RecordAsync(messages, options);
        await using var answer = base.GetStreamingResponseAsync(messages, options, cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync()) yield return answer.Current;

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await answer.MoveNextAsync();
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                var failed = new ModelRequestFailed
                {
                    Message = (error is PermanentTaskException ? error : ModelFailure.Of(error)).Message,
                    Stack = _writer is null ? "" : StackText.Of(error, withMessages: false),
                };
                context.TaskHistory.AddDetails(new HistoryEntry { RequestFailed = failed });
                throw;
            }
        }
    }

    private static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, ChatInput.Json);

    private static byte[] WriteSettings(ChatOptions? options)
    {
        var others = JsonSerializer.SerializeToNode(options, ChatInput.Json) as JsonObject;
        others?.Remove("instructions");
        var tools = options?.Tools?.Select(tool => new Tool(tool.Name, tool.Description, (tool as AIFunctionDeclaration)?.JsonSchema)).ToList();
        return Write(new Settings(tools is [] ? null : tools, others is { Count: 0 } ? null : others));
    }

    private async ValueTask RecordAsync(IEnumerable<ChatMessage> messages, ChatOptions? options)
    {
        var request = new ModelRequest
        {
            Step = _step.Name,
            Model = _step.What,
            InstructionsHash = _step.InstructionsHash,
            Attempt = context.Attempt,
            At = context.Clock.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        if (_writer is not null && TryWrite(messages, options) is var (settings, parts))
            await _writer.AddAsync(request, settings, Write(options?.Instructions), parts);
        else
            context.TaskHistory.AddDetails(new HistoryEntry { Request = request });
    }

    private (byte[] Settings, List<byte[]> Messages)? TryWrite(IEnumerable<ChatMessage> messages, ChatOptions? options)
    {
        try
        {
            // Ids and times are not sent to the model, and would make a message differ from one turn to the next.
            return (WriteSettings(options), [.. messages.Select(one => Write(new Message(one.Role, one.AuthorName, one.Contents.Select(files.ToReference))))]);
        }
        catch (Exception)
        {
            // Options and contents may hold any object of the program. Its request must not fail for that.
            return null;
        }
    }

    private sealed record Message(ChatRole Role, string? AuthorName, IEnumerable<AIContent> Contents);

    private sealed record Tool(string Name, string Description, JsonElement? Parameters);

    private sealed record Settings(List<Tool>? Tools, JsonObject? Options);
}
