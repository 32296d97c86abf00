using System.Diagnostics;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>
/// Each release in tests/Compatibility has a program that checks its behaviour. It is compiled against the assemblies
/// of that release, and runs on the libraries of this build.
/// </summary>
public sealed class ProgramTests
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

    public static TheoryData<string> Releases => [.. new DirectoryInfo(Folder).GetDirectories().Select(release => release.Name)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_program_of_a_release_keeps_its_behaviour(string release)
    {
        using var folder = new TemporaryFolder();
        Compile(release, folder["Program.dll"]);

        // With the dependencies of these tests, the program loads the libraries beside them.
        var tests = typeof(ProgramTests).Assembly.Location;
        string[] arguments =
        [
            "exec", "--depsfile", Path.ChangeExtension(tests, "deps.json"),
            "--runtimeconfig", Path.ChangeExtension(tests, "runtimeconfig.json"), folder["Program.dll"],
            "--urls=http://127.0.0.1:0", $"--AgentNet:DataFolder={folder["data"]}", "--Logging:LogLevel:Default=Warning",
        ];
        var run = await ProcessResult.RunAsync(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder.Path });

        var lines = run.Output.Split('\n');
        var broken = lines.Where(line => line.StartsWith("broken: ", StringComparison.Ordinal)).ToList();
        var log = $"The program has printed:\n{run.Output}{run.Errors}";
        if (broken.Count > 0)
        {
            Assert.Fail(
                $"This build breaks tests/Compatibility/{release}/Program.cs. Restore the behaviour, or let "
                + $"AgentNet:Defaults choose it.\n{string.Join('\n', broken)}\n\n{log}");
        }

        run.ExitCode.ShouldBe(0, log);
        lines.ShouldContain(line => line.StartsWith("kept: ", StringComparison.Ordinal), log);
    }

    private static void Compile(string release, string output)
    {
        var usings = ImplicitUsings.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var code = SharedFiles.Append($"{release}/Program.cs")
            .Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(Path.Combine(Folder, file)), path: file))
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
