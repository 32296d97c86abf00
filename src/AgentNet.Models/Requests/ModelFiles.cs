using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Models.Text;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.Files.MessageFiles;

namespace AgentNet.Models.Requests;

/// <summary>Puts the files of a conversation into a request to its model. The session has only references to them.</summary>
internal sealed class ModelFiles(ExchangeWriter? exchange)
{
    private const string LeftOut = "is left out here";

    // Providers refuse larger requests, in which a file takes a third more.
    private const int MaxEarlierBytes = 15 << 20;

    // The size of a file is known only when it has been read.
    private const int ExpectedFileBytes = 5 << 20;

    private static readonly ByteBudget Memory = new(Heap.Bytes / 8);
    private static readonly UntrustedSources? Upload = UntrustedSources.Of(["upload"]);

    private readonly Dictionary<string, DataContent?> _loaded = [];
    private readonly ConditionalWeakTable<AIContent, AIContent> _references = [];
    private Holding? _holding;

    /// <summary>Counts the files of one request against the memory of the node, until the result is disposed. Loading them may then have to wait.</summary>
    public IDisposable Hold(CancellationToken cancellationToken) => _holding = new Holding(this, cancellationToken);

    /// <summary>Returns the messages with their files. Earlier files are left out beyond a limit, the oldest first.</summary>
    /// <param name="hasEarlier">False leaves out all files of the user's earlier messages, since the model has refused one.</param>
    public async Task<IReadOnlyList<ChatMessage>> LoadAsync(IReadOnlyList<ChatMessage> messages, bool hasEarlier = true)
    {
        var (loaded, bytes) = (messages.ToArray(), 0L);
        for (var index = loaded.Length - 1; index >= 0; index--)
        {
            var message = loaded[index];
            if (!message.Contents.Any(RefersToFiles)) continue;
            if (message.Role == ChatRole.User && exchange is { HasUntrustedFiles: true }) await UntrustedMark.AddToCurrentAsync(Upload, exchange.Ended);

            List<AIContent> contents = [];
            foreach (var content in message.Contents) contents.Add(RefersToFiles(content) ? await LoadContentAsync(message.Role, content) : content);
            loaded[index] = message.Clone();
            loaded[index].Contents = contents;
        }

        return loaded;

        async Task<AIContent> LoadContentAsync(ChatRole role, AIContent content)
        {
            // Providers take files only from the user and from tools.
            var filled = content switch
            {
                FunctionResultContent result => result.With(await ToolResult.ReplaceAsync<HostedFileContent>(result.Result, LoadFileAsync)),
                HostedFileContent file when role != ChatRole.User => Describe(file, "was given to the user"),
                HostedFileContent file when !hasEarlier && !IsCurrent(file) => Describe(file, LeftOut),
                _ => await LoadFileAsync((HostedFileContent)content),
            };
            if (content is FunctionResultContent) _references.AddOrUpdate(filled, content);
            return filled;
        }

        async Task<AIContent> LoadFileAsync(HostedFileContent reference)
        {
            if (bytes > MaxEarlierBytes && !IsCurrent(reference)) return Describe(reference, LeftOut);
            if (!_loaded.TryGetValue(reference.FileId, out var file)) _loaded[reference.FileId] = file = await ReadAsync(reference.FileId);
            if (file is null) return Describe(reference, "no longer exists");

            bytes += file.Data.Length;
            NameIfNeeded(file);
            AIContent content = FileType.IsText(file.MediaType) ? new TextContent($"{Describe(reference, "contains:").Text}\n{Decode(file)}") : file;
            if (content is TextContent) content.AdditionalProperties = new() { [SourceProperty] = reference.FileId };
            _references.AddOrUpdate(content, reference);
            return content;
        }
    }

    /// <summary>Returns the reference from which a file was loaded, and other content as it is.</summary>
    public AIContent ToReference(AIContent content) => _references.TryGetValue(content, out var reference) ? reference : content;

    /// <summary>Whether a content of a recorded prompt stands for a file.</summary>
    public static bool IsRecordedFile(AIContent content) => content switch
    {
        TextContent text => text.Text.EndsWith(PromptRecorder.NotRecorded, StringComparison.Ordinal),
        FunctionResultContent result => ToolResult.PartsOf(result.Result)?.Exists(IsRecordedFile) == true,
        _ => content is HostedFileContent,
    };

    public bool HasEarlier(IEnumerable<ChatMessage> messages) => messages.Where(message => message.Role == ChatRole.User)
        .Any(message => message.Contents.Any(content => MessageFiles.IsStored(content) && !IsCurrent((HostedFileContent)content)));

    /// <summary>Replaces the files that a model has made by references. A task whose result is only a text says that there was one.</summary>
    public async ValueTask StoreAsync(IList<AIContent> contents)
    {
        for (var index = 0; index < contents.Count; index++)
        {
            if (contents[index] is not DataContent file) continue;
            contents[index] = exchange is null
                ? new TextContent($"[A file of the type {file.MediaType}, which only a conversation or a keyed AIAgent can return.]")
                : await exchange.StoreFileAsync(file);
        }
    }

    /// <summary>OpenAI's client makes up a name for a PDF in each request, which would defeat the provider's cache.</summary>
    public static void NameIfNeeded(DataContent file)
    {
        if (file.MediaType == FileType.Pdf) file.Name ??= "document.pdf";
    }

    private static bool RefersToFiles(AIContent content) =>
        MessageFiles.IsStored(content) || (content is FunctionResultContent result && ToolResult.HasStoredFiles(result.Result));

    private static string Decode(DataContent file) => TextDecoder.Decode(file.Data.Span)?.Text ?? "[It cannot be read as text.]";

    private async Task<DataContent?> ReadAsync(string id) =>
        exchange is null ? null : await (_holding?.ReadAsync(exchange, id) ?? exchange.FindFileAsync(id));

    private bool IsCurrent(HostedFileContent file) =>
        exchange?.Input.Messages.Any(message => message.Contents.OfType<HostedFileContent>().Any(own => own.FileId == file.FileId)) == true;

    private sealed class Holding(ModelFiles files, CancellationToken cancellationToken) : IDisposable
    {
        // A request may wait for days until a person extends its budget, and must not keep others waiting for that long.
        private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(5);

        private readonly ByteBudget.Share _share = new(Memory);
        private Timer? _expiry;

        public async Task<DataContent?> ReadAsync(ExchangeWriter owner, string id)
        {
            _expiry ??= new Timer(_ => _share.Dispose(), null, MaxTime, MaxTime);
            var before = _share.Bytes;
            await _share.ResizeAsync(before + ExpectedFileBytes, cancellationToken);
            var file = await owner.FindFileAsync(id);
            await _share.ResizeAsync(before + (file?.Data.Length ?? 0), cancellationToken);
            return file;
        }

        // The functions that the model calls may run for long, and may ask other models.
        public void Dispose()
        {
            files._loaded.Clear();
            _expiry?.Dispose();
            _share.Dispose();
        }
    }
}
