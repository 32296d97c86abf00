using System.Text.Json.Serialization;

namespace AgentNet.Joining;

/// <summary>A node that runs on this machine. Other programs find it by the files that it keeps open, one in its data folder and one in the user's folder.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LocalNode(string Name, Uri Url, int ProcessId)
{
    /// <summary>What a program must do, so that commands and other nodes reach it.</summary>
    internal const string MapApiAdvice = "Add app.MapAgentNet(\"/agents\", AgentNetRoutes.Api) to the program: MapAgentChat alone serves only the chat.";

    private const string WithApi = "json";

    // Earlier versions do not read these files.
    private const string WithoutApi = "no-api";

    /// <summary>
    /// The release whose defaults the program has named, or "" if it has named none. It is null for earlier versions, and
    /// for a node of `agentnet dev` that has named none.
    /// </summary>
    [JsonInclude]
    internal string? Defaults { get; init; }

    /// <summary>The defaults that the node has, named or not. It is null for releases before 0.5.</summary>
    [JsonInclude]
    internal string? DefaultsInUse { get; init; }

    private static string UserFolder => Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify), "agentnet");

    /// <summary>Finds the running nodes that use a data folder, in the order of their names.</summary>
    public static IReadOnlyList<LocalNode> FindOn(string dataFolder) => [.. FilesIn(dataFolder).Order().Where(IsHeld).Select(Read).OfType<LocalNode>()];

    /// <summary>Finds the node that this user has started last, with any data folder.</summary>
    public static LocalNode? FindNewest() => FilesIn(UserFolder).OrderByDescending(File.GetCreationTimeUtc).Where(IsHeld).Select(Read).OfType<LocalNode>().FirstOrDefault();

    /// <summary>Finds a running program with <see cref="Defaults"/> on a data folder, also if it does not map the API.</summary>
    internal static LocalNode? FindProgramOn(string dataFolder) => FilesIn(dataFolder).Concat(FilesIn(dataFolder, WithoutApi))
        .Order().Where(IsHeld).Select(Read).FirstOrDefault(node => node?.Defaults is not null);

    /// <summary>Explains that a program runs but cannot be reached. Returns null if there is no such program.</summary>
    /// <param name="dataFolder">Null for any folder.</param>
    internal static string? ExplainMissingApi(string? dataFolder = null) =>
        FilesIn(dataFolder ?? UserFolder, WithoutApi).Where(IsHeld).Select(Read).OfType<LocalNode>().FirstOrDefault() is { } node
            ? $"The program at {node.Url} runs {(dataFolder is null ? "on this machine" : $"on {dataFolder}")}, but does not map the API. {MapApiAdvice}"
            : null;

    /// <summary>Lets other programs find the node until the files are disposed or the process dies.</summary>
    public IReadOnlyList<IDisposable> Announce(string dataFolder) => Announce(dataFolder, WithApi);

    /// <summary>Lets other programs explain why they cannot reach the node.</summary>
    internal IReadOnlyList<IDisposable> AnnounceWithoutApi(string dataFolder)
    {
        try
        {
            return Directory.Exists(dataFolder) ? Announce(dataFolder, WithoutApi) : [];
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A node whose store is on a server may run without a folder that it can write to.
            return [];
        }
    }

    private IReadOnlyList<IDisposable> Announce(string dataFolder, string extension)
    {
        var inDataFolder = Hold(dataFolder, $"{Name}.{extension}");
        try
        {
            // A node that was killed leaves its file behind.
            foreach (var left in FilesIn(UserFolder, extension).Where(file => !IsHeld(file))) File.Delete(left);
            return [inDataFolder, Hold(UserFolder, $"{ProcessId}-{Name}.{extension}")];
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Accounts that run services often have no folder. Other nodes can still join this one by its address.
            return [inDataFolder];
        }
    }

    private FileStream Hold(string folder, string name)
    {
        // An open file shows that the node is running. Its process id does not: after a crash, another process may have it.
        var path = Path.Combine(Directory.CreateDirectory(FolderIn(folder)).FullName, name);
        var file = new FileStream(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Read, bufferSize: 0, FileOptions.DeleteOnClose);
        JsonSerializer.Serialize(file, this, JsonSerializerOptions.Web);
        return file;
    }

    private static string[] FilesIn(string folder, string extension = WithApi) =>
        Directory.Exists(FolderIn(folder)) ? Directory.GetFiles(FolderIn(folder), $"*.{extension}") : [];

    private static string FolderIn(string folder) => Path.Combine(folder, "nodes");

    private static bool IsHeld(string path)
    {
        try
        {
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            return false;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static LocalNode? Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return JsonSerializer.Deserialize<LocalNode>(file, JsonSerializerOptions.Web);
        }
        catch (Exception changing) when (changing is IOException or JsonException)
        {
            // The node is starting or stopping at this moment.
            return null;
        }
    }
}
