using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AgentNet.Definitions;
using AgentNet.History;
using AgentNet.Messages;
using AgentNet.Steps;
using Google.Protobuf;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Adds each request to the history of the task as the agent's own client gets it, and its failure. See docs/ai/steps.md.</summary>
internal sealed class PromptRecorder(IChatClient model, TaskContext context, ModelFiles files, PromptStore store) : DelegatingChatClient(model)
{
    private const int HashBytes = 4;

    private readonly PromptWriter? _writer = context.TaskHistory.Services.Options.RecordSteps ? new PromptWriter(store, context.TaskHistory) : null;

    // The requests of an attempt repeat the same objects, which are written only once.
    private readonly Dictionary<object, PromptWriter.Part> _parts = new(ReferenceEqualityComparer.Instance);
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
        var others = options?.Clone();
        others?.Instructions = null;
        var json = JsonSerializer.SerializeToElement(others, ChatInput.Json);
        var tools = options?.Tools?.Select(tool => new Tool(tool.Name, tool.Description, (tool as AIFunctionDeclaration)?.JsonSchema)).ToList();
        return Write(new Settings(tools is [] ? null : tools, others is null || json.GetPropertyCount() == 0 ? null : json));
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
        if (_writer is not null && TryWrite(messages, options) is var (settings, instructions, parts))
            await _writer.AddAsync(request, settings, instructions, parts);
        else
            context.TaskHistory.AddDetails(new HistoryEntry { Request = request });
    }

    private PromptWriter.Part GetPart<T>(T source, Func<T, byte[]> write)
        where T : class => _parts.TryGetValue(source, out var part) ? part : _parts[source] = _writer!.CreatePart(write(source));

    // Ids and times are not sent to the model, and would make a message differ from one turn to the next.
    private byte[] WriteMessage(ChatMessage message) => Write(new Message(message.Role, message.AuthorName, [.. message.Contents.Select(files.ToReference)]));

    private (PromptWriter.Part, PromptWriter.Part, List<PromptWriter.Part>)? TryWrite(IEnumerable<ChatMessage> messages, ChatOptions? options)
    {
        try
        {
            var instructions = options?.Instructions is { } text ? GetPart(text, Write) : _writer!.CreatePart([.. "null"u8]);
            return (_writer!.CreatePart(WriteSettings(options)), instructions, [.. messages.Select(message => GetPart(message, WriteMessage))]);
        }
        catch (Exception)
        {
            // Options and contents may hold any object of the program. Its request must not fail for that.
            return null;
        }
    }

    private sealed record Message(ChatRole Role, string? AuthorName, AIContent[] Contents);

    private sealed record Tool(string Name, string Description, JsonElement? Parameters);

    private sealed record Settings(List<Tool>? Tools, JsonElement? Options);
}
