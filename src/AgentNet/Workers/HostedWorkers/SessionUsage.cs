using System.Globalization;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>The resources that the processes of a session use together.</summary>
internal readonly record struct SessionUsage(TimeSpan ProcessorTime, long Memory, int Processes)
{
    // Linux counts in hundredths of a second for programs, whatever it does itself.
    private const double TicksPerSecond = 100;

    // The positions of fields after the name of the program, see "man proc_pid_stat".
    private const int State = 0;
    private const int Session = 3;
    private const int FirstTime = 11;
    private const int LastTime = 14;
    private const int Pages = 21;

    /// <summary>Measures all sessions of this machine. Only Linux shows them; elsewhere nothing is known.</summary>
    public static IReadOnlyDictionary<int, SessionUsage> Measure()
    {
        var sessions = new Dictionary<int, SessionUsage>();
        foreach (var (_, fields) in ListProcesses())
        {
            var session = int.Parse(fields[Session], CultureInfo.InvariantCulture);
            var ticks = fields[FirstTime..(LastTime + 1)].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
            var known = sessions.GetValueOrDefault(session);
            sessions[session] = new(
                known.ProcessorTime + TimeSpan.FromSeconds(ticks / TicksPerSecond),
                known.Memory + ResidentMemoryOf(fields),
                known.Processes + 1);
        }

        return sessions;
    }

    /// <summary>
    /// Measures the memory that the system cannot take back from a session. Pages that its processes share count once, and mapped files not at all.
    /// This takes longer than <see cref="Measure"/>, whose figure is never lower.
    /// </summary>
    public static long MeasureOwnMemory(int session) => ListProcesses()
        .Where(process => int.Parse(process.Fields[Session], CultureInfo.InvariantCulture) == session)
        .Sum(process => ReadOwnMemory(process.Folder) ?? (ReadFields(process.Folder) is { } fields ? ResidentMemoryOf(fields) : 0));

    private static IEnumerable<(string Folder, string[] Fields)> ListProcesses()
    {
        if (!OperatingSystem.IsLinux()) yield break;

        foreach (var folder in Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder[^1])))
            if (ReadFields(folder) is { } fields && fields[State] != "Z") yield return (folder, fields);
    }

    private static long ResidentMemoryOf(string[] fields) => long.Parse(fields[Pages], CultureInfo.InvariantCulture) * Environment.SystemPageSize;

    /// <summary>Returns null if the system does not show it, as for the process of another user.</summary>
    private static long? ReadOwnMemory(string folder)
    {
        var sizes = Read(folder, "smaps_rollup").Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is ["Pss_Anon:" or "Pss_Shmem:", _, "kB"]).ToList();
        return sizes.Count == 0 ? null : sizes.Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture) << 10);
    }

    /// <summary>Returns the fields after the name of the program, which may contain spaces; null if the process has just ended.</summary>
    private static string[]? ReadFields(string folder)
    {
        var text = Read(folder, "stat");
        return text[(text.LastIndexOf(')') + 1)..].TrimStart().Split(' ') is { Length: > Pages } fields ? fields : null;
    }

    private static string Read(string folder, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, file));
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
