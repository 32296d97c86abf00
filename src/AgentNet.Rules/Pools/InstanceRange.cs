using System.Globalization;

namespace AgentNet.Pools;

/// <summary>The setting "Instances" of a pool or a hosted worker, and the rule by which their number follows the waiting tasks.</summary>
internal readonly record struct InstanceRange(int Min, int Max)
{
    /// <summary>The largest number of instances. Beyond it, a mistyped number would overload the machines.</summary>
    public const int Largest = 1000;

    // Milliseconds after which an instance without work is not needed.
    private const long MaxIdle = 30_000;

    /// <summary>Reads a number such as "3", or a range such as "1..10". Returns null for anything else.</summary>
    public static InstanceRange? Parse(string? text)
    {
        var numbers = (text ?? "").Split("..")
            .Select(part => int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0).ToList();
        return numbers.Count <= 2 && numbers[0] >= 1 && numbers[^1] >= numbers[0] && numbers[^1] <= Largest ? new(numbers[0], numbers[^1]) : null;
    }

    public static void Check(string section, string text)
    {
        if (Parse(text) is not null) return;

        throw new AgentNetException(
            "invalid-setting", $"'{section}:Instances' cannot be '{text}'. Write a number such as 3, or a range such as 1..10, from 1 to {Largest}.");
    }

    public int Clamp(int count) => Math.Clamp(count, Min, Max);

    /// <summary>Returns the next number of instances. It at most doubles, and falls by one at a time.</summary>
    /// <param name="missing">The further instances that waiting tasks could use. It is 0 unless all instances are busy.</param>
    /// <param name="idle">For how many milliseconds there has been an instance to spare.</param>
    public int Next(int count, long missing, long idle) => Clamp(missing > 0 ? count + (int)Math.Min(count, missing) : idle > MaxIdle ? count - 1 : count);

    public override string ToString() => Min == Max ? $"{Min}" : $"{Min}..{Max}";
}
