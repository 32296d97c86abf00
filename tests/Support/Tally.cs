namespace Support;

/// <summary>Counts the checks of a test program, and prints them in the form that .ci/run reads.</summary>
internal sealed class Tally
{
    private int _passed;
    private int _failed;

    public bool HasFailed => _failed > 0;

    /// <summary>Counts checks without printing them.</summary>
    public void Add(bool isPassed, int count = 1) => Interlocked.Add(ref isPassed ? ref _passed : ref _failed, count);

    public void Report(bool isPassed, string text)
    {
        Add(isPassed);
        Console.WriteLine($"{(isPassed ? "passed" : "FAILED")}  {text}");
    }

    /// <summary>Prints the totals, and returns the exit code.</summary>
    public int End()
    {
        Console.WriteLine($"{_passed} passed, {_failed} failed");
        return HasFailed ? 1 : 0;
    }
}
