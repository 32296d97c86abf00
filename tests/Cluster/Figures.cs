namespace ClusterTests;

/// <summary>Prints the figures of docs/benchmarks.md.</summary>
internal static class Figures
{
    private static TextWriter _output = Console.Out;

    /// <summary>Sends all other output to standard error.</summary>
    public static void Separate()
    {
        _output = Console.Out;
        Console.SetOut(Console.Error);
    }

    /// <summary>The page takes two spaces as the end of the name.</summary>
    public static void Print(string name, string value) => _output.WriteLine($"{name,-48}  {value}");

    public static void Print(string name, TimeSpan time) => Print(name, $"{time.TotalSeconds:0.0} s");
}
