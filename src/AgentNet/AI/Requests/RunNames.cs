using System.Text.Json.Serialization;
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
    private readonly List<Entry> _earlier = [];
    private readonly HashSet<string> _rejected;
    private readonly HashSet<string> _replaced;
    private Entry? _unwritten;
    private int _generation;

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
            _earlier.Add(entry);
        }
    }

    public bool HasEarlierRuns => _history.FindNotes(RunNote).Count > 0;

    /// <summary>Whether a member has answered in an earlier attempt, and not yet in this one.</summary>
    public bool HasLeftOutDirect
    {
        get
        {
            lock (_lock) return _series.Values.Any(series => FindLeftOver(series) is { IsDirect: true, Member: not null });
        }
    }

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
            Write(new Entry(name, prefix, request, input, series.Overlaps, member, _generation));
            series.Added.Add(prefix);
            return prefix;
        }
    }

    /// <summary>Returns the first of these names under which earlier attempts have stored answers, or else the present one.</summary>
    public string FindEarlier(string name, IEnumerable<string> former) => _generation > 0 && !name.Contains('/')
        ? name
        : former.Prepend(name).FirstOrDefault(one => ListAnswered().Any(entry => entry.Series == one), name);

    /// <summary>Returns the runs of the hosted agent and its members that have answers. Its own ones have an empty name.</summary>
    /// <param name="generation">The number of times that the agent had changed its shape during the task.</param>
    public List<(string Prefix, string Member)> ListDirect(int generation) =>
    [
        .. from entry in ListAnswered()
           where entry is { IsDirect: true, Input: not null } && entry.Generation == generation && (entry.Series == "" || entry.Member is not null)
           select (entry.Prefix, entry.Series),
    ];

    /// <summary>Returns the members that have answered inside a function.</summary>
    public IEnumerable<string> ListMembersIn(string scope) =>
        ListAnswered().Where(entry => entry.Series.StartsWith(scope, StringComparison.Ordinal)).Select(entry => entry.Member).OfType<string>();

    /// <summary>Gives the runs of the hosted agent and its members new names from now on.</summary>
    public void BeginGeneration(int generation)
    {
        lock (_lock)
        {
            _generation = generation;
            _byPrefix.TryAdd("", SeriesOf(""));
            foreach (var series in _series.Values) series.Unclaimed.RemoveAll(entry => entry.IsDirect && entry.Generation < generation);
        }
    }

    /// <summary>Counts the requests and functions that are under way.</summary>
    public void AddBusy(ModelRun run, int count)
    {
        lock (_lock)
            if (run.Resumed is null) _byPrefix[run.Prefix].Busy += count;
    }

    /// <summary>Warns if a run is new, while one of the same agent that earlier attempts have stored is left over. Returns false if the task is held.</summary>
    public bool CheckForChange(ModelRun run)
    {
        lock (_lock)
        {
            var series = _byPrefix[run.Prefix];
            if (!series.Added.Remove(run.Prefix) || FindLeftOver(series) is not { } earlier) return true;
            if (!_history.WarnOfChangedReplay(CodeWarnings.PromptChanged(series.Name))) return false;

            Replace(earlier.Prefix);
            return true;
        }
    }

    /// <summary>Notes that the work of a run is done anew, and that this was reported.</summary>
    public void Replace(string prefix)
    {
        lock (_lock)
            if (_replaced.Add(prefix)) _history.AddNote(ReplacementNote, prefix);
    }

    public bool IsReplaced(string prefix)
    {
        lock (_lock) return _replaced.Contains(prefix);
    }

    public bool AreOfOneAgent(string prefix, string other)
    {
        lock (_lock) return _byPrefix.GetValueOrDefault(prefix) == _byPrefix.GetValueOrDefault(other);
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

    private IEnumerable<Entry> ListAnswered()
    {
        var own = new Entry(Series: "", Prefix: "", Request: "", Input: "", Overlaps: false, Member: null);
        return (_earlier.Exists(entry => entry.Prefix == "") ? _earlier : _earlier.Prepend(own)).Where(HasAnswer);
    }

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

    private sealed record Entry(
        string Series, string Prefix, string Request, string? Input, bool Overlaps, string? Member,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Generation = 0)
    {
        /// <summary>Whether it runs outside of any function, executor or step.</summary>
        [JsonIgnore]
        public bool IsDirect => Series == Member || !Series.Contains('/');
    }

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
