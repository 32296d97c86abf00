using System.Text.RegularExpressions;
using AgentNet.Tasks;

namespace AgentNet.Repository.Tests.Source;

/// <summary>A folder of src/AgentNet uses only its own layer and those below it. The table in docs/internals/architecture.md is their order.</summary>
public sealed partial class LayerTests
{
    /// <summary>Released types whose public members name types above them. This list may only shrink.</summary>
    private static readonly (string Folder, string Types, string Reason)[] Exceptions =
    [
        ("Common/Settings", @"\w+Options", "AgentNetOptions has a property for the options of each feature"),
        ("Cluster/Definitions", "TaskContext|MessageContext", "an AgentDefinition binds the parameters of methods"),
        ("Cluster/Definitions", "DeclaredSchedules", "AgentDefinition.Of refuses a wrong [Schedule]"),
        ("Cluster/Routing", "WorkerManager", "the constructor of AgentRegions takes its proxy"),
        ("Agents", "ConversationStore", "the constructor of AgentActor takes it"),
        ("Workers", "WorkerInstance", "WorkerClient.For takes it"),
    ];

    private static readonly string Library = RepositoryRoot.Find("src/AgentNet");
    private static readonly Dictionary<string, int> Heights = ReadHeights();
    private static readonly Lazy<IReadOnlyList<FolderUse>> UpwardUses = new(() =>
        FolderUse.FindAll(Library, (user, used) => Heights[used] > Heights[user]));

    [Fact]
    public void The_rules_know_no_actors_no_host_and_no_database() =>
        typeof(TaskQueue).Assembly.GetReferencedAssemblies().Select(one => one.Name!.Split('.')[0]).Distinct()
            .ShouldBeSubsetOf(["System", "Google", "Semver", "netstandard"]);

    [Fact]
    public void The_map_has_every_folder() =>
        Directory.GetFiles(Library, "*.cs", SearchOption.AllDirectories).Select(file => FolderUse.FolderOf(Path.GetRelativePath(Library, file))).Distinct()
            .ShouldBe(Heights.Keys, ignoreOrder: true, "Give each folder a row in docs/internals/architecture.md, or name it in the row of its parent.");

    /// <summary>Otherwise two top folders could use each other.</summary>
    [Fact]
    public void The_layers_of_a_top_folder_are_adjacent() => Heights.GroupBy(folder => folder.Key.Split('/')[0], folder => folder.Value)
        .Where(layers => layers.Max() - layers.Min() >= layers.Distinct().Count()).Select(layers => layers.Key).ShouldBeEmpty();

    [Fact]
    public void A_folder_uses_only_those_below_it() =>
        UpwardUses.Value.Where(use => !Exceptions.Any(exception => Covers(exception, use))).ShouldBeEmpty("Move the type down, or its user up.");

    /// <summary>The engine is below these folders, so it cannot use them.</summary>
    [Fact]
    public void The_AI_layer_is_above_all_but_the_node() =>
        Heights.Where(folder => folder.Value >= Heights["AI/Exchanges"]).Select(folder => folder.Key.Split('/')[0]).Distinct()
            .ShouldBe(["AI", "Node", ""], ignoreOrder: true);

    /// <summary>
    /// Public types keep their released namespaces. The namespaces Cluster and Coordinator would hide the classes of
    /// these names, and histories store the full names of exceptions.
    /// </summary>
    [Theory]
    [InlineData("AgentNet")]
    [InlineData("AgentNet.Models")]
    [InlineData("AgentNet.Gateway")]
    public void An_internal_type_has_the_namespace_of_its_folder(string project) => (
        from file in Directory.GetFiles(RepositoryRoot.Find($"src/{project}"), "*.cs", SearchOption.AllDirectories)
        let folder = Path.GetRelativePath(RepositoryRoot.Find("src"), Path.GetDirectoryName(file)!).Replace(Path.DirectorySeparatorChar, '.')
        let code = File.ReadAllText(file)
        where Regex.IsMatch(code, "^internal ", RegexOptions.Multiline) && !Regex.IsMatch(code, @"^public |: \w*Exception\b", RegexOptions.Multiline)
        where !Regex.IsMatch(folder, @"^AgentNet\.(Cluster|Tasks\.Coordinator)") && !code.Contains($"namespace {folder};")
        select file).ShouldBeEmpty();

    [Fact]
    public void Every_exception_is_still_needed() => Exceptions.Where(exception => !UpwardUses.Value.Any(use => Covers(exception, use))).ShouldBeEmpty();

    [Fact]
    public void No_global_using_hides_a_folder() =>
        File.ReadAllText(RepositoryRoot.Find("src/AgentNet/AgentNet.csproj")).ShouldNotMatch(@"<Using Include=""AgentNet[\w.]*"" />");

    private static bool Covers((string Folder, string Types, string Reason) exception, FolderUse use) =>
        use.Folder == exception.Folder && Regex.IsMatch(use.Name, $"^({exception.Types})$");

    /// <summary>The first row is the lowest. A row includes the subfolders that it names. The files beside the folders are above all of them.</summary>
    private static Dictionary<string, int> ReadHeights()
    {
        var page = File.ReadAllText(RepositoryRoot.Find("docs/internals/architecture.md"));
        var table = page[page.IndexOf("| `src/AgentNet/` |", StringComparison.Ordinal)..].Split("\n\n")[0];
        var layers = FolderRow().Matches(table).Select(row => FoldersOf(row.Groups["folder"].Value, row.Groups["job"].Value)).Append([""]);
        return layers.SelectMany((folders, height) => folders.Select(folder => (folder, height))).ToDictionary();

        static string[] FoldersOf(string folder, string job) => [folder, .. Subfolder().Matches(job).Select(named => $"{folder}/{named.Groups[1]}")];
    }

    [GeneratedRegex(@"^\| `(?<folder>[A-Z][\w/]+)/` \|(?<job>.*)", RegexOptions.Multiline)]
    private static partial Regex FolderRow();

    [GeneratedRegex(@"`(\w+)/`")]
    private static partial Regex Subfolder();
}
