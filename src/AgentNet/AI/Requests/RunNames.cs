using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;

namespace AgentNet.AI.Requests;

/// <summary>
/// Gives each run the name that it had in earlier attempts. Runs are recognized by their content, since parallel ones may begin in any order. Their
/// order counts only where none have overlapped.
/// </summary>
internal sealed class RunNames
{
    private const string RunNote = "model run";
    private const string RejectionNote = "rejected answer";
    private const string ReplacementNote = "replaced run";

    private readonly Lock _lock = new();
    private readonly TaskHistory _history;
    private readonly Dictionary<string, Series> _series = [];
    private readonly Dictionary<string, Series> _byPrefix = [];
    private readonly HashSet<string> _rejected;
    private readonly HashSet<string> _replaced;
    private Entry? _unwritten;

    public RunNames(TaskHistory history)
    {
        _history = history;
        _rejected = [.. history.FindNotes(RejectionNote)];
        _replaced = [.. history.FindNotes(ReplacementNote)];
        foreach (var entry in history.FindNotes(RunNote).Select(note => JsonSerializer.Deserialize<Entry>(note)!))
        {
            var series = _byPrefix[entry.Prefix] = SeriesOf(entry.Series);
            series.Unclaimed.Add(entry);
            series.Overlaps |= entry.Overlaps;
            if (entry.Member is not null && HasAnswer(entry)) EarlierMembers.Add(entry.Member);
        }
    }

    public bool HasEarlierRuns => _history.FindNotes(RunNote).Count > 0;

    /// <summary>The members of a hosted team that have answered in earlier attempts.</summary>
    public HashSet<string> EarlierMembers { get; } = [];

    public static string StepOf(string prefix, int number) => $"{prefix}model {number}";

    /// <summary>Returns the prefix for the steps of a run.</summary>
    /// <param name="name">The scope and the agent. Empty for the hosted agent itself.</param>
    /// <param name="request">The hash of its first request.</param>
    /// <param name="input">The hash of what the agent was given, without what its context providers add. Null without an agent.</param>
    /// <param name="followsOrder">Whether the runs follow from the input of the task alone, so that any difference is one of detail.</param>
    public string Open(string name, string request, string? input, bool followsOrder, string? member = null)
    {
        lock (_lock)
        {
            var series = SeriesOf(name);
            series.Overlaps |= series.Busy > 0;
            var known = series.Unclaimed.Find(entry => entry.Request == request) ?? FindSimilar(series, input, followsOrder);
            if ((known is null || !HasAnswer(known)) && _history.IsToReuse(name)) known = FindLeftOver(series) ?? known;
            if (known is not null)
            {
                if (!HasAnswer(known)) series.Added.Add(known.Prefix);
                series.Unclaimed.Remove(known);
                return known.Prefix;
            }

            string prefix;
            do prefix = PrefixOf(name, ++series.Count, hasAgent: input is not null);
            while (!_byPrefix.TryAdd(prefix, series));
            Write(new Entry(name, prefix, request, input, series.Overlaps, member));
            series.Added.Add(prefix);
            return prefix;
        }
    }

    /// <summary>Counts the requests and functions that are under way.</summary>
    public void AddBusy(ModelRun run, int count)
    {
        lock (_lock) _byPrefix[run.Prefix].Busy += count;
    }

    /// <summary>Warns if a run is new, while one of the same agent that earlier attempts have stored is left over. Returns false if the task is held.</summary>
    public bool CheckForChange(ModelRun run)
    {
        lock (_lock)
        {
            var series = _byPrefix[run.Prefix];
            if (!series.Added.Remove(run.Prefix) || FindLeftOver(series) is not { } earlier) return true;
            if (!_history.WarnOfChangedReplay(CodeWarnings.PromptChanged(series.Name))) return false;

            _replaced.Add(earlier.Prefix);
            _history.AddNote(ReplacementNote, earlier.Prefix);
            return true;
        }
    }

    public bool HasOverlapped(string prefix)
    {
        lock (_lock) return _byPrefix[prefix].Overlaps;
    }

    public bool IsRejected(string step)
    {
        lock (_lock) return _rejected.Contains(step);
    }

    /// <summary>Makes the next attempt send a request again.</summary>
    public void Reject(string step) => _history.AddNote(RejectionNote, step);

    private static string PrefixOf(string name, int count, bool hasAgent) => (name, count) switch
    {
        ("", 1) => "",
        ("", _) => $"run {count}/",
        (_, 1) when hasAgent => $"{name}/",
        _ => $"{name} {count}/",
    };

    private static Entry? FindSimilar(Series series, string? input, bool followsOrder) => series.Overlaps || input is null
        ? null
        : series.Unclaimed.Find(entry => entry.Input == input) ?? (followsOrder ? series.Unclaimed.FirstOrDefault() : null);

    private Entry? FindLeftOver(Series series) => series.Unclaimed.Find(entry => !_replaced.Contains(entry.Prefix) && HasAnswer(entry));

    private bool HasAnswer(Entry entry) =>
        _history.HasValue(Slots.OfStep(Enumerable.InfiniteSequence(1, 1).Select(number => StepOf(entry.Prefix, number)).First(step => !IsRejected(step))));

    /// <summary>The only run of a hosted agent needs no entry.</summary>
    private void Write(Entry entry)
    {
        if (entry.Prefix == "")
        {
            _unwritten = entry;
            return;
        }

        if (entry.Series == "" && Interlocked.Exchange(ref _unwritten, null) is { } first) _history.AddNote(RunNote, JsonSerializer.Serialize(first));
        _history.AddNote(RunNote, JsonSerializer.Serialize(entry));
    }

    private Series SeriesOf(string name) => _series.TryGetValue(name, out var series) ? series : _series[name] = new Series(name);

    private sealed record Entry(string Series, string Prefix, string Request, string? Input, bool Overlaps, string? Member);

    /// <summary>The runs of one agent in one scope.</summary>
    private sealed class Series(string name)
    {
        public string Name => name;

        public List<Entry> Unclaimed { get; } = [];

        /// <summary>The runs that have no answer yet.</summary>
        public HashSet<string> Added { get; } = [];

        public int Count { get; set; }

        public int Busy { get; set; }

        public bool Overlaps { get; set; }
    }
}
