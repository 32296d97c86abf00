using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>
/// A program with people's habits, nested at random, which programs.py and programs.mjs interpret. Each effect notes the decisions of its branch.
/// Once an effect has happened, these must never change.
/// </summary>
internal sealed class WorkerProgram
{
    private readonly Random _shape;
    private int _nesting;

    /// <param name="seed">Decides the shape of the program. The timing of its branches and of crashes differs from run to run.</param>
    public WorkerProgram(int seed)
    {
        _shape = new Random(seed);
        Main = new Part("sequence", "main")
        {
            Parts = [.. Enumerable.Range(0, 3).SelectMany(index => (Part[])[Create($"{index}", depth: 2), Interrupt($"{index}end")]), new("call", "last")],
        };
    }

    public Part Main { get; }

    /// <summary>The signals that the test sends, each after so many milliseconds.</summary>
    public List<(string Name, int Time)> Signals { get; } = [];

    /// <summary>Whether parallel branches make equal calls without keys, so that the task may be held.</summary>
    public bool HasEqualCalls { get; private set; }

    /// <summary>Returns what has gone wrong in a task that has completed.</summary>
    /// <param name="notes">The effects, and the outcomes that the code has received, in their order for each place.</param>
    /// <param name="result">What the last run has seen.</param>
    /// <param name="killed">The workers whose running steps may run again.</param>
    public static IEnumerable<string> FindFaults(IReadOnlyList<Note> notes, JsonObject result, ICollection<string> killed)
    {
        var effects = notes.Where(note => note.Effect is not null).ToLookup(note => note.Effect!);
        foreach (var effect in effects.Where(runs => runs.SkipLast(1).Any(run => !killed.Contains(run.Worker))))
            yield return $"the effect {effect.Key} has happened {effect.Count()} times";

        var last = result.ToDictionary(seen => seen.Key, seen => $"{seen.Value}");
        foreach (var (what, value) in last.Where(seen => seen.Key.StartsWith("result of ", StringComparison.Ordinal)))
            if (!effects[what["result of ".Length..]].Any(run => run.Result == value)) yield return $"the {what} is {value}, but that effect has not happened";

        foreach (var values in notes.SelectMany(note => note.Seen).Concat(last).GroupBy(seen => seen.Key, seen => seen.Value))
            if (values.Distinct().ToList() is [var first, var second, ..]) yield return $"the {values.Key} was both {first} and {second}";
    }

    private Part Create(string place, int depth) => _shape.Next(depth == 0 ? 12 : 24) switch
    {
        0 => new("call", place),
        1 => new("step", place, _shape.Next(2) * _shape.Next(300)),
        2 => new("flaky", place),
        3 => new("caught", place),
        4 => new("retried", place, _shape.Next(2) == 0 ? 5 : 300),
        5 => new("values", place),
        6 => Wait(place),
        7 => Sleep(place),
        8 => new("pause", place),
        9 => new("first", place) { Parts = Contenders(place, withSteps: false) },
        10 => new("timeout", place) { Parts = Contenders(place, withSteps: true) },
        11 => Throttled(place),
        12 or 13 or 14 => new("sequence", place) { Parts = CreateSeveral(place, depth) },
        15 or 16 or 17 or 18 => new("all", place) { Parts = CreateSeveral(place, depth) },
        19 => new("all", place) { Parts = [new("flaky", $"{place}.0"), new("step", $"{place}.1", 300), Create($"{place}.2", depth - 1)] },
        20 or 21 => new("finally", place) { Parts = CreateSeveral(place, depth) },
        _ => Nested(place, depth),
    };

    private Part[] CreateSeveral(string place, int depth) =>
        [.. Enumerable.Range(0, _shape.Next(2, 4)).Select(index => Create($"{place}.{index}", depth - 1))];

    /// <summary>Ends the attempt, so that the next one replays all before.</summary>
    private Part Interrupt(string place) => _shape.Next(3) == 0 ? new("flaky", place) : new("sleep", place, _shape.Next(400, 700));

    private Part Sleep(string place) => new("sleep", place, _shape.Next(3) == 0 ? _shape.Next(400, 700) : _shape.Next(1, 60));

    private Part Wait(string place)
    {
        if (_shape.Next(4) > 0) Signals.Add((place, _shape.Next(2) * _shape.Next(5000)));
        return new("wait", place, 600);
    }

    private Part[] Contenders(string place, bool withSteps) =>
    [
        .. Enumerable.Range(0, _shape.Next(1, 3)).Select(index => _shape.Next(withSteps ? 3 : 2) switch
        {
            0 => new Part("call", $"{place}.{index}"),
            1 => Wait($"{place}.{index}"),
            _ => new Part("step", $"{place}.{index}", _shape.Next(100)),
        }),
        Sleep($"{place}.limit"),
    ];

    /// <summary>A loop that draws a ticket for each item and pays it, for two items at a time.</summary>
    private Part Throttled(string place)
    {
        // A parent would wait for a held sub-task forever.
        var hasKeys = _shape.Next(3) > 0 || _nesting > 0;
        HasEqualCalls |= !hasKeys;
        return new("throttled", place, Time: _shape.Next(2) * 30) { Items = _shape.Next(4, 7), HasKeys = hasKeys };
    }

    /// <summary>A sub-task that the same worker does, and that sleeps.</summary>
    private Part Nested(string place, int depth)
    {
        _nesting++;
        var inner = new Part("sequence", $"{place}.in") { Parts = [Create($"{place}.0", depth - 1), Interrupt($"{place}.1"), new("call", $"{place}.2")] };
        _nesting--;
        return new("nested", place) { Parts = [inner] };
    }

    /// <param name="Place">Names the part, and its step, call or signal.</param>
    /// <param name="Time">How long it takes or waits, in milliseconds.</param>
    public sealed record Part(string Kind, string Place, int Time = 0)
    {
        public Part[] Parts { get; init; } = [];

        public int Items { get; init; }

        public bool HasKeys { get; init; }
    }

    /// <param name="Seen">Values that must never change from now on.</param>
    /// <param name="Effect">The place of an effect that has happened, with this result, in this worker.</param>
    public sealed record Note(Dictionary<string, string> Seen, string? Effect = null, string? Result = null, string Worker = "");
}
