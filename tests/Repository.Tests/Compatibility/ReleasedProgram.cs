using System.Diagnostics;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.Data.Sqlite;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>Compiles the programs in tests/Compatibility against the assemblies of a release, and runs them on one store.</summary>
/// <param name="libraries">The deps.json of a build, whose libraries the programs load.</param>
internal sealed class ReleasedProgram(string release, string libraries) : IDisposable
{
    private const string ImplicitUsings = """
        System System.Collections.Generic System.IO System.Linq System.Net.Http System.Net.Http.Json System.Threading
        System.Threading.Tasks Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Http
        Microsoft.Extensions.DependencyInjection Microsoft.Extensions.Hosting
        """;

    private static readonly string Folder = RepositoryRoot.Find("tests/Compatibility");
    private static readonly string[] SharedFiles = ["Checks.cs", "ScriptedModel.cs"];

    private static readonly List<MetadataReference> OtherLibraries =
    [
        .. from file in ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
           where !Path.GetFileName(file).StartsWith(nameof(AgentNet), StringComparison.OrdinalIgnoreCase)
           select MetadataReference.CreateFromFile(file),
    ];

    private readonly TemporaryFolder _folder = new();

    public static string ThisBuild { get; } = Path.ChangeExtension(typeof(ReleasedProgram).Assembly.Location, "deps.json");

    /// <summary>All that the last program has printed.</summary>
    public string Log { get; private set; } = "";

    /// <summary>Returns the outcomes that the program has printed, in the order of the alphabet.</summary>
    /// <param name="defaults">Null to name none.</param>
    public async Task<List<string>> RunAsync(string source, string? defaults, string phase = "")
    {
        Compile(source, _folder["Program.dll"]);
        List<string> arguments =
        [
            "exec", "--depsfile", libraries, "--runtimeconfig", ThisBuild.Replace(".deps.json", ".runtimeconfig.json"),
            _folder["Program.dll"], "--urls=http://127.0.0.1:0", $"--AgentNet:DataFolder={_folder.Path}",
            "--Logging:LogLevel:Default=Warning", $"--Phase={phase}",
        ];
        if (defaults is not null) arguments.Add($"--AgentNet:Defaults={defaults}");
        var run = await ProcessResult.RunAsync(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = _folder.Path });
        Log = run.Output + run.Errors;

        var outcomes = run.Output.ReplaceLineEndings("\n").Split('\n').Where(line => Regex.IsMatch(line, "^(yes|no|open|new): ")).ToList();
        run.ExitCode.ShouldBe(outcomes.Count(line => line.StartsWith("no: ", StringComparison.Ordinal)), Log);
        return [.. outcomes.Order(StringComparer.Ordinal)];
    }

    public void LoadStore(string file)
    {
        using var packed = new GZipStream(File.OpenRead(file), CompressionMode.Decompress);
        using var store = File.Create(_folder["agentnet.db"]);
        packed.CopyTo(store);
    }

    public void SaveStore(string file)
    {
        using var store = new SqliteConnection($"Data Source={_folder["agentnet.db"]};Pooling=False");
        store.Open();
        using var copy = new SqliteCommand($"VACUUM INTO '{_folder["copy.db"]}'", store);
        copy.ExecuteNonQuery();
        using var packed = new GZipStream(File.Create(file), CompressionLevel.SmallestSize);
        packed.Write(File.ReadAllBytes(_folder["copy.db"]));
    }

    public void Dispose() => _folder.Dispose();

    private void Compile(string source, string output)
    {
        var usings = ImplicitUsings.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var symbols = new CSharpParseOptions(preprocessorSymbols: [$"RELEASE_{release}"]);
        var code = SharedFiles.Append(source)
            .Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(Path.Combine(Folder, file)), symbols, file))
            .Append(CSharpSyntaxTree.ParseText(string.Concat(usings.Select(name => $"global using {name};"))));
        var released = Directory.GetFiles(Path.Combine(Folder, release), "*.dll")
            .Select(file => MetadataReference.CreateFromFile(file));
        var options = new CSharpCompilationOptions(OutputKind.ConsoleApplication)
            .WithNullableContextOptions(NullableContextOptions.Enable);

        var result = CSharpCompilation.Create("Program", code, [.. OtherLibraries, .. released], options).Emit(output);

        result.Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error).Select(error => $"{error}")
            .ShouldBeEmpty($"The program must compile against the assemblies in tests/Compatibility/{release}.");
    }
}
