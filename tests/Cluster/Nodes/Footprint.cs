namespace ClusterTests.Nodes;

/// <summary>The resources that a node uses. Its heap is measured after a full garbage collection.</summary>
internal sealed record Footprint(int Megabytes, int Threads, int Files)
{
    private const string HeapPath = "/heap";

    /// <summary>Adds the route at which a node collects its garbage, and returns the bytes that are left.</summary>
    public static void Map(WebApplication app) => app.MapGet(HeapPath, () =>
    {
        GC.Collect();
        var collection = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        return collection.HeapSizeBytes - collection.FragmentedBytes;
    });

    public static async Task<Footprint> OfAsync(int process, HttpClient http)
    {
        var heap = await http.GetFromJsonAsync<long>(HeapPath);
        return new((int)(heap >> 20), Count("task"), Count("fd"));

        int Count(string folder) => Directory.GetFileSystemEntries($"/proc/{process}/{folder}").Length;
    }
}
