namespace AgentNet.Costs;

/// <summary>The units in which costs are summed: days in UTC, and billionths of the currency, so that sums have no rounding errors.</summary>
internal static class CostUnits
{
    public const long MillisecondsPerDay = 24 * 60 * 60 * 1000;

    private const double NanosPerUnit = 1e9;

    // Agents can report any number. A sum that overflows would stop all later ones from being stored.
    private const double MaxCost = 1e6;
    private const long MaxTokens = 1_000_000_000_000;

    private static readonly int FirstDay = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    public static int DayOf(long time) => (int)(time / MillisecondsPerDay);

    public static int DayOf(DateOnly date) => date.DayNumber - FirstDay;

    public static DateOnly DateOf(long day) => DateOnly.FromDayNumber(FirstDay + (int)day);

    public static int FirstOfMonth(int day) => day - DateOf(day).Day + 1;

    public static long ToNanos(double cost) => double.IsNaN(cost) ? 0 : (long)Math.Round(Math.Clamp(cost, 0, MaxCost) * NanosPerUnit);

    public static double FromNanos(double nanos) => nanos / NanosPerUnit;

    public static long Limit(long tokens) => Math.Clamp(tokens, 0, MaxTokens);
}
