using AgentNet.AI.Exchanges;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>
/// Counts one request to a model: reserves it, watches the answer, and reports the usage, also if the request fails or is stopped. Clients can wrap
/// each other, so a meter inside another one hands its usage to that one.
/// </summary>
internal sealed partial class ModelMeter : IAsyncDisposable
{
    private const string UnknownModel = "a language model";

    private static readonly AsyncLocal<ModelMeter?> Current = new();

    private readonly TaskContext _context;
    private readonly ModelPrices _prices;
    private readonly ModelMeter? _outer;
    private readonly IChatClient _client;
    private readonly ChatOptions? _options;
    private readonly TaskStep _step;
    private readonly long _inputTokens;
    private readonly bool _wrapsMeter;
    private readonly List<TaskStep> _inner = [];
    private ModelPrice _price = ModelPrice.None;
    private bool _repeatsTotals;
    private RequestUsage? _usage;
    private string? _answeredBy;
    private long _written;
    private bool _isOpen;
    private bool _isReserved;
    private bool _hasAnswer;
    private bool _wasRefused;

    /// <param name="name">The name of the step, or null to number it.</param>
    /// <param name="entry">The entry of the settings under which the client is registered.</param>
    public ModelMeter(TaskContext context, IChatClient client, ModelPrice? entry, IEnumerable<ChatMessage> messages, ChatOptions? options, string? name = null)
    {
        _context = context;
        _prices = context.Services.GetRequiredService<ModelPrices>();
        _outer = IsCounting(context) ? Current.Value : null;
        _inputTokens = TokenEstimate.Of(messages) + TokenEstimate.Of(options);
        _wrapsMeter = client.GetService<MeteredChatClient>() is not null;
        _client = client;
        _options = options;
        _step = new TaskStep { Name = name ?? "" };
        _entry = Describe(client, entry, options?.ModelId);
        if (_outer is { Fallback: not null } && _outer._entry == _entry) Use(_outer._candidate!);
    }

    /// <summary>The step of the request, without its usage.</summary>
    public TaskStep Step => _step;

    /// <summary>The estimated tokens of the answer so far.</summary>
    public double WrittenTokens => _written / (double)TokenEstimate.BytesPerToken;

    private RequestUsage Used => _usage ??= new RequestUsage(_repeatsTotals);

    /// <summary>Whether the code runs inside a request of this task.</summary>
    public static bool IsCounting(TaskContext context) => Current.Value is { _isOpen: true } meter && meter._context == context;

    /// <summary>Reserves the request. It must not be sent if the answer has no output tokens. Null if nothing limits it.</summary>
    /// <param name="wanted">The limit that the caller has set for the answer.</param>
    /// <param name="longest">The most that an answer without such a limit needs; 0 for any length.</param>
    public async Task<BudgetReserved?> ReserveAsync(int? wanted, int longest, CancellationToken cancellationToken)
    {
        _step.StartedAt = Now();
        var reserved = _outer is null ? await ReserveAnyAsync(wanted ?? 0, longest, cancellationToken) : null;
        _isReserved = reserved is not null;
        _isOpen = reserved is not { OutputTokens: 0 };
        return reserved;
    }

    /// <summary>Reads the next part of an answer.</summary>
    public async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<ChatResponseUpdate> answer)
    {
        Current.Value = this;
        try
        {
            if (!await answer.MoveNextAsync()) return false;
        }
        catch (Exception error)
        {
            NoteFailure(error);
            throw;
        }

        Note(answer.Current);
        return true;
    }

    /// <summary>Reports the usage, unless that is done.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isOpen) await ReportAsync();
    }

    /// <summary>Reports the usage of a whole answer, which the caller is about to store if it <see cref="IsStored"/>.</summary>
    public Task ReportAnswerAsync() => _isOpen ? ReportAsync(IsStored) : Task.CompletedTask;

    private static bool IsInterruption(Exception? error) =>
        error is not null && (error is OperationCanceledException or TimeoutException || IsInterruption(error.InnerException));

    /// <summary>Finds the name and the prices of the model. Returns its entry, or null if the request names another model.</summary>
    private ModelPrice? Describe(IChatClient client, ModelPrice? entry, string? wanted)
    {
        var metadata = client.GetService<ChatClientMetadata>();
        _repeatsTotals = metadata?.ProviderName == "openai";
        var usual = entry is { Name.Length: > 0 } ? entry.Name : metadata?.DefaultModelId;
        var isOther = wanted is not null && usual is not null && wanted != usual && wanted != metadata?.DefaultModelId;
        var model = wanted ?? metadata?.DefaultModelId ?? usual;
        _price = (isOther || entry is not { IsSet: true } ? _prices.FindByModel(model, entry) : entry) ?? ModelPrice.None;
        _step.What = model ?? "";
        _step.IsUnpriced = !_price.IsSet;
        return isOther ? null : entry;
    }

    private async Task<ModelDelay?> ReportAsync(bool isAnswerStored = false)
    {
        _isOpen = false;
        var step = Finish();
        if (_outer is { _isOpen: true })
        {
            lock (_outer._inner) _outer._inner.Add(step);
            return null;
        }

        if (step.Name == "") step.Name = _context.Budget.NameRequest();
        if (step.What == "") step.What = UnknownModel;
        return await _context.Budget.ReportAsync(step, _isReserved, DescribeOutcome(), isAnswerStored);
    }

    /// <summary>Forgets a try that has failed and is reported.</summary>
    private void Reset()
    {
        lock (_inner) _inner.Clear();
        _usage = null;
        _answeredBy = null;
        _failure = null;
        _written = 0;
        _hasAnswer = _wasRefused = false;
    }

    private async Task<BudgetReserved?> ReserveAtCoordinatorAsync(int wanted, int longest, CancellationToken cancellationToken)
    {
        if (_step.Name == "") _step.Name = _context.Budget.NameRequest();

        // The model decides how often it searches, so one search is reserved.
        var expected = new UsageCounts(_inputTokens, Searches: _options?.Tools?.Any(tool => tool is HostedWebSearchTool) == true ? 1 : 0);
        var step = new TaskStep(_step) { Usage = new Usage(_price.UsageOf(expected)) { OutputTokens = wanted } };
        if (step.What == "") step.What = UnknownModel;
        try
        {
            var request = new ReserveBudget { Step = step, OutputPrice = _price.OfOutputToken, Longest = longest, EstimatesInput = true };
            request.Model = _candidate?.Route;
            var reserved = await _context.Budget.ReserveAsync(request, cancellationToken);
            _countedTokens = reserved.CountedTokens;
            _probe = reserved is { IsProbe: true } ? request : null;
            return reserved;
        }
        catch (AgentNetException refused) when (refused.Code == Problem.PriceMissing)
        {
            throw new PermanentTaskException(refused.Code, refused.Message);
        }
    }

    private void Note(ChatResponseUpdate update)
    {
        (_hasAnswer, _wasRefused) = (true, false);
        _answeredBy = update.ModelId ?? _answeredBy;
        _written += TokenEstimate.LengthOf(update.Contents);
        if (_written > 0 && Interlocked.Exchange(ref _probe, null) is { } probe) _ = _context.Budget.ReportAnsweringAsync(probe);
        Used.Note(update);
    }

    // A request that was refused costs nothing. One that was interrupted may have been read.
    private void NoteFailure(Exception error) => _wasRefused = !_hasAnswer && !IsInterruption(error);

    private TaskStep Finish()
    {
        var used = Used.Counts;
        var (input, output) = (used.Input, used.Output);
        var answered = _prices.FindByModel(_answeredBy, _price) is { } known && known != _price && !IsAlias() ? known : null;
        var price = answered ?? _price;
        var isEstimated = !_wasRefused && (input <= 0 || output <= 0);
        var step = new TaskStep(_step) { EndedAt = Now(), IsUnpriced = !price.IsSet && !_wasRefused, IsEstimated = isEstimated };
        step.What = answered?.Name ?? (step.What == "" ? _answeredBy ?? "" : step.What);
        used = used with { Input = input > 0 ? input : _inputTokens, Output = output > 0 ? output : (long)WrittenTokens };
        step.Usage = _wasRefused ? new Usage() : price.UsageOf(used);
        _prices.WarnOfMissingFee(price, used, _context.Logger);
        lock (_inner) return AddInner(step, isReported: input > 0);

        // The model that was asked has answered, and another entry happens to name it too.
        bool IsAlias() =>
            _price is { IsSet: true, Name: "" } && _step.What != "" && _prices.FindByModel(_step.What, null) == _prices.FindByModel(_answeredBy, null);
    }

    /// <summary>Adds the requests of inner clients. If this client has only passed their answer on, they count instead of it.</summary>
    private TaskStep AddInner(TaskStep own, bool isReported)
    {
        var inner = _inner.FindAll(step => step.Usage.Tokens > 0);
        if (inner.Count == 0) return own;

        var sum = inner.Aggregate(new Usage(), (total, step) => Usage.Sum(total, step.Usage, null)!);
        var passed = inner.FindLast(step => step.Usage.Tokens == own.Usage.Tokens)
            ?? (_wrapsMeter || !isReported || sum.Tokens == own.Usage.Tokens ? inner[^1] : null);

        // The inner client may have no entry of its own.
        if (inner is [{ IsUnpriced: true }] && passed is not null && !own.IsUnpriced) return own;

        var parts = passed is null ? [own, .. inner] : inner;
        return new TaskStep(own)
        {
            What = passed is { What.Length: > 0 } ? passed.What : own.What,
            Usage = passed is null ? Usage.Sum(sum, own.Usage, null) : sum,
            IsEstimated = parts.Exists(step => step.IsEstimated),
            IsUnpriced = parts.Exists(step => step.IsUnpriced),
        };
    }

    private long Now() => _context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
