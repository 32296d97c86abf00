using System.Collections.Concurrent;
using System.Diagnostics;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>One promise under one wiring, and what was seen there. The model and the tools find it by its order.</summary>
internal sealed partial class Cell
{
    private static readonly ConcurrentDictionary<int, Cell> ByOrder = [];
    private static int _lastOrder;

    private readonly int _order = Interlocked.Increment(ref _lastOrder);
    private readonly ConcurrentQueue<string> _log = [];
    private readonly ConcurrentQueue<string> _calls = [];

    public Cell(WiringNode node, Promise promise, Wiring wiring)
    {
        _node = node;
        Wiring = wiring;
        Person = PersonOf(promise.Name, wiring);
        OpenThread(wiring.Name);
        ByOrder[_order] = this;
    }

    public Wiring Wiring { get; }

    public string Person { get; }

    public Quirk Quirk { get; set; }

    public bool HasSubjectAnswered { get; set; }

    public bool WasSubjectReached { get; private set; }

    /// <summary>The requests to the model since the customer's last message.</summary>
    public ConcurrentQueue<Prompt> Prompts { get; } = [];

    public List<Prompt> PromptsOfSubject => [.. Prompts.Where(prompt => prompt.Agent == "subject")];

    /// <summary>What the tools have done, each with the <see cref="MessageCount"/> at that time.</summary>
    public ConcurrentQueue<(string Name, int Message, ActivityTraceId? Trace)> Effects { get; } = [];

    /// <summary>The errors of requests, tasks and functions, each as "code: message".</summary>
    public ConcurrentQueue<string> Errors { get; } = [];

    /// <summary>What has happened instead of the promise, or null if it holds.</summary>
    public string? Instead { get; private set; }

    public static Cell Of(int order) => ByOrder[order];

    public static string PersonOf(string promise, Wiring wiring) => $"{promise}.{wiring.Name}";

    /// <summary>Ends the scenario unless the condition is true.</summary>
    /// <param name="instead">What has happened otherwise, in words for the manual.</param>
    public void Expect(bool condition, string instead)
    {
        if (condition) return;

        Instead = instead;
        throw new BrokenPromiseException();
    }

    public async Task RunAsync(Func<Cell, Task> scenario)
    {
        try
        {
            await scenario(this);
        }
        catch (BrokenPromiseException)
        {
            _log.Enqueue($"instead: {Instead}");
        }
        catch (Exception error)
        {
            Instead = $"The scenario has thrown {error}";
        }

        await StopWaitingAnswersAsync();
    }

    public int CountEffects(string name) => Effects.Count(effect => effect.Name == name);

    /// <summary>Counts how often the model has asked for a tool, whether it ran or not.</summary>
    public int CountCalls(string tool) => _calls.Count(call => call == tool);

    public bool HasError(string code) => Errors.Any(error => error.StartsWith($"{code}:", StringComparison.Ordinal));

    /// <summary>Returns the number of the order, as the result of the tool.</summary>
    public int AddEffect(string name)
    {
        Effects.Enqueue((name, MessageCount, Activity.Current?.TraceId));
        _log.Enqueue($"  effect: {name}");
        return _order;
    }

    public void AddCall(string agent, string tool)
    {
        _calls.Enqueue(tool);
        _log.Enqueue($"  {agent} calls {tool}");
    }

    public void AddPrompt(Prompt prompt)
    {
        Prompts.Enqueue(prompt);
        if (prompt.Agent == "subject") WasSubjectReached = true;
        if (Prompts.Count <= 8) _log.Enqueue($"  {prompt.Agent} reads {prompt}");
        foreach (var result in prompt.Results)
        {
            if (result.Exception is AgentNetException error) AddError(error.Code, error.Message);
            if (result.Exception is PermanentTaskException permanent) AddError(permanent.Code, permanent.Message);
        }
    }

    public override string ToString() => string.Join('\n', _log);

    private void AddError(string code, string message)
    {
        if (Errors.Contains($"{code}: {message}")) return;

        Errors.Enqueue($"{code}: {message}");
        _log.Enqueue($"  error {code}: {message}");
    }

    private sealed class BrokenPromiseException : Exception;
}
