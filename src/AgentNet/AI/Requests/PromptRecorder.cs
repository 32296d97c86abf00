using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Adds each request to the history of the task as the model's client gets it, and its failure. See docs/ai/steps.md.</summary>
internal sealed class PromptRecorder(TaskContext context)
{
    /// <summary>The end of the text that stands for a file.</summary>
    public const string NotRecorded = "which is not recorded]";

    private const int HashBytes = 4;

    private readonly PromptWriter? _writer =
        context.TaskHistory.Options.Tasks.RecordSteps ? new PromptWriter(context.Services.GetRequiredService<PromptStore>(), context.TaskHistory) : null;

    // The requests of an attempt repeat the same objects, which are written only once.
    private readonly ConditionalWeakTable<object, PromptWriter.Part> _parts = [];
    private readonly SemaphoreSlim _writing = new(1);

    public static string HashOf(string? instructions) =>
        instructions is null ? "" : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(instructions)), 0, HashBytes);

    /// <param name="toReference">Replaces the files of a conversation.</param>
    public async Task AddAsync(
        string step, TaskStep timed, IEnumerable<ChatMessage> messages, ChatOptions? options, Func<AIContent, AIContent>? toReference = null)
    {
        var request = new ModelRequest
        {
            Step = step,
            Model = timed.What,
            InstructionsHash = timed.InstructionsHash,
            Attempt = context.Attempt,
            EarlierTurns = context.Log is null ? 0 : context.History.Count,
            At = context.Clock.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        await _writing.WaitAsync(context.CancellationToken);
        try
        {
            if (_writer is not null && TryWrite(messages, options, toReference) is var (settings, instructions, parts))
                await _writer.AddAsync(request, settings, instructions, parts);
            else
                context.TaskHistory.AddDetails(new HistoryEntry { Request = request });
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <param name="error">Only its stack is recorded, since its message may contain keys.</param>
    /// <param name="rejected">An answer that cannot be used.</param>
    public void AddFailure(string step, string message, Exception? error = null, ChatResponse? rejected = null)
    {
        var failed = new ModelRequestFailed { Step = step, Message = message };
        if (_writer is not null && error is not null) failed.Stack = StackText.Of(error, withMessages: false);
        if (_writer is not null && rejected is not null) failed.Answer = ByteString.CopyFrom(Write(rejected));
        context.TaskHistory.AddDetails(new HistoryEntry { RequestFailed = failed });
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

    private static AIContent WithoutBytes(AIContent content) => content switch
    {
        DataContent file => new TextContent($"[A file of the type {file.MediaType} with {file.Data.Length} bytes, {NotRecorded}"),
        FunctionResultContent { Result: IEnumerable<AIContent> parts } result => result.With(parts.Select(WithoutBytes).ToList()),
        _ => content,
    };

    private PromptWriter.Part GetPart<T>(T source, Func<T, byte[]> write)
        where T : class => _parts.GetValue(source, _ => _writer!.CreatePart(write(source)));

    /// <summary>Messages that follow each other in the log of the conversation become one part, which has only their numbers.</summary>
    private List<PromptWriter.Part> GetParts(IEnumerable<ChatMessage> messages, Func<ChatMessage, byte[]> write)
    {
        List<PromptWriter.Part> parts = [];
        var (start, end) = (0, 0);
        foreach (var message in messages)
        {
            var number = context.Log?.Find(message)?.Number;
            if (number != end)
            {
                EndRange();
                start = end = number ?? 0;
            }

            if (number is null) parts.Add(GetPart(message, write));
            else end++;
        }

        EndRange();
        return parts;

        void EndRange()
        {
            if (end > start) parts.Add(_writer!.CreateRange(start, end));
        }
    }

    private (PromptWriter.Part, PromptWriter.Part, List<PromptWriter.Part>)? TryWrite(
        IEnumerable<ChatMessage> messages, ChatOptions? options, Func<AIContent, AIContent>? toReference)
    {
        try
        {
            var instructions = options?.Instructions is { } text ? GetPart(text, Write) : _writer!.CreatePart([.. "null"u8]);
            return (_writer!.CreatePart(WriteSettings(options)), instructions, GetParts(messages, WriteMessage));
        }
        catch (Exception)
        {
            // Options and contents may hold any object of the program. Its request must not fail for that.
            return null;
        }

        // Ids and times are not sent to the model, and would make a message differ from one turn to the next.
        byte[] WriteMessage(ChatMessage message) => Write(
            new Message(message.Role, message.AuthorName, [.. message.Contents.Select(content => WithoutBytes(toReference?.Invoke(content) ?? content))]));
    }

    private sealed record Message(ChatRole Role, string? AuthorName, AIContent[] Contents);

    private sealed record Tool(string Name, string Description, JsonElement? Parameters);

    private sealed record Settings(List<Tool>? Tools, JsonElement? Options);
}
