using System.Text.Json;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Models.Servers;
using AgentNet.Models.Text;
using Microsoft.Extensions.AI;

// OpenAI's library marks the Responses API as experimental.
#pragma warning disable OPENAI001

namespace AgentNet.Models.Requests;

/// <summary>
/// Gives a model the results of tools as texts, pictures and PDFs, in whatever form they were stored. Most clients would send a file in a result as
/// Base64 text, so for them the files follow in a message of the user. A model that refuses the files gets a note for each instead.
/// </summary>
internal sealed class ToolPictures(IChatClient model) : DelegatingChatClient(model)
{
    private readonly bool _takesFilesInResults =
        model.GetService<ChatClientMetadata>()?.ProviderName == "anthropic" || model.GetService<OpenAI.Responses.ResponsesClient>() is not null;

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new Request([.. messages], _takesFilesInResults);
        return Resend.WholeAsync(() => base.GetResponseAsync(request.Messages, options, cancellationToken), request.RemoveFilesAsync);
    }

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new Request([.. messages], _takesFilesInResults);

        // Resending holds the first updates back, which may have the token of a background response.
        return request.HasFiles ? Resend.StreamAsync(Send, request.RemoveFilesAsync, cancellationToken) : Send();

        IAsyncEnumerable<ChatResponseUpdate> Send() => base.GetStreamingResponseAsync(request.Messages, options, cancellationToken);
    }

    private sealed class Request
    {
        private readonly List<ChatMessage> _messages;
        private readonly bool _takesFilesInResults;
        private readonly bool _isOwnCall = TaskContext.Current?.Find<TaskModels>()?.IsOwnCall == true;
        private readonly List<AIContent> _following = [];

        // The indexes of the messages whose files are sent.
        private readonly List<int> _sent = [];
        private int _firstWithFiles;

        public Request(List<ChatMessage> messages, bool takesFilesInResults)
        {
            _messages = messages;
            _takesFilesInResults = takesFilesInResults;
            Messages = Build();
        }

        public List<ChatMessage> Messages { get; private set; }

        public bool HasFiles => _sent.Count > 0;

        /// <summary>The newest files get a chance of their own, so that one earlier file does not hide all later ones.</summary>
        public ValueTask<bool> RemoveFilesAsync(Exception error, Refusal refusal)
        {
            if (_sent is not [var first, ..] || refusal is not ({ Status: 400 or 404 or 413 or 415 or 422 } or { Status: 500, Kind: RefusalKind.Invalid }))
                return new(false);

            _firstWithFiles = first < _sent[^1] ? _sent[^1] : _messages.Count;
            Messages = Build();
            return new(true);
        }

        private List<ChatMessage> Build()
        {
            List<ChatMessage> built = [];
            _sent.Clear();
            foreach (var (index, message) in _messages.Index())
            {
                if (message.Role != ChatRole.Tool)
                {
                    // Nothing may come between the results of the calls of one answer.
                    AddFollowing(built);
                    built.Add(message);
                    continue;
                }

                built.Add(message.Clone());
                built[^1].Contents = [.. message.Contents.Select(content => content is FunctionResultContent result ? Convert(result, index) : content)];
            }

            AddFollowing(built);
            return built;
        }

        private FunctionResultContent Convert(FunctionResultContent content, int index)
        {
            // The prompts of an application stay as they were before it became durable.
            if (_isOwnCall && ToolResult.PartsOf(content.Result)?.Exists(part => part is DataContent) != true) return content;

            // A stored session has turned the text into JSON, which clients would send with quotation marks and escapes.
            if (content.Result is JsonElement { ValueKind: JsonValueKind.String } text) return content.With(text.GetString());
            if (ToolResult.PartsOf(content.Result) is not { } parts) return content;

            // Anthropic refuses an empty text beside a file.
            parts = [.. parts.Where(part => part is not TextContent { Text: "" }).Select(part => part is DataContent file ? Convert(file, index) : part)];
            return content.With(parts.Exists(part => part is DataContent) ? parts : ToolResult.TextOf(parts));
        }

        private AIContent Convert(DataContent file, int index)
        {
            if (FileType.IsText(file.MediaType) && TextDecoder.Decode(file.Data.Span) is { } text) return new TextContent(text.Text);
            if (!FileType.IsPictureOrPdf(file.MediaType)) return new TextContent($"[A file of the type {file.MediaType}, which you cannot read.]");

            var isPdf = file.MediaType == FileType.Pdf;
            if (index < _firstWithFiles) return new TextContent(isPdf ? "[A PDF, which you cannot read.]" : "[A picture, which you cannot see.]");

            _sent.Add(index);
            ModelFiles.NameIfNeeded(file);
            if (_takesFilesInResults) return file;

            _following.Add(file);
            return new TextContent($"[{(isPdf ? "File" : "Picture")} {_following.Count}, see below.]");
        }

        private void AddFollowing(List<ChatMessage> built)
        {
            if (_following.Count == 0) return;

            built.Add(new ChatMessage(ChatRole.User, [new TextContent("The pictures and files that the tools have returned, in order:"), .. _following]));
            _following.Clear();
        }
    }
}
