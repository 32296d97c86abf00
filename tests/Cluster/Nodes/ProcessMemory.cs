using System.Globalization;

namespace ClusterTests.Nodes;

/// <summary>Searches the memory of a child process.</summary>
internal static class ProcessMemory
{
    private const int ChunkSize = 16 << 20;
    private const int Overlap = 1 << 10;

    /// <summary>Whether a writable part of the memory contains one of these patterns.</summary>
    public static bool Contains(int process, params byte[][] patterns)
    {
        using var memory = File.OpenHandle($"/proc/{process}/mem");
        var chunk = new byte[ChunkSize];
        foreach (var fields in File.ReadAllLines($"/proc/{process}/maps").Select(line => line.Split('-', ' ')).Where(fields => fields[2] == "rw"))
        {
            var end = long.Parse(fields[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            for (var start = long.Parse(fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture); start < end; start += ChunkSize - Overlap)
            {
                try
                {
                    var length = RandomAccess.Read(memory, chunk.AsSpan(0, (int)Math.Min(ChunkSize, end - start)), start);
                    if (patterns.Any(pattern => chunk.AsSpan(0, length).IndexOf(pattern) >= 0)) return true;
                }
                catch (IOException)
                {
                    // The process has released this part since the list was read.
                    break;
                }
            }
        }

        return false;
    }
}
