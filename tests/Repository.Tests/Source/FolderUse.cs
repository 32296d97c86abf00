using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace AgentNet.Repository.Tests.Source;

/// <summary>
/// A line that names a type or an extension method of another folder. Namespaces cannot show this, since released types keep theirs when they move.
/// </summary>
internal sealed record FolderUse(string File, int Line, string Name, string UsedFolder)
{
    private static readonly string[] ImplicitUsings =
        ["System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks"];

    public string Folder => FolderOf(File);

    /// <param name="isWanted">Selects pairs of a folder and another one that it uses. Only their names are compiled, which saves most of the time.</param>
    public static List<FolderUse> FindAll(string project, Func<string, string, bool> isWanted)
    {
        var files = Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
            .Select(path => CSharpSyntaxTree.ParseText(System.IO.File.ReadAllText(path), path: Path.GetRelativePath(project, path))).ToList();
        var folders = files.SelectMany(file => DeclaredNames(file).Select(name => (Name: name, Folder: FolderOf(file.FilePath))))
            .ToLookup(declared => declared.Name, declared => declared.Folder);
        var compilation = Compile(project, files);
        return [.. from file in files
                   let folder = FolderOf(file.FilePath)
                   let model = compilation.GetSemanticModel(file)
                   from name in file.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
                   where folders[name.Identifier.Text].Any(IsWantedBy(folder))
                   let symbol = Bind(model, name)
                   where symbol is INamedTypeSymbol or IMethodSymbol { IsExtensionMethod: true }
                   from used in symbol.Locations.Where(place => place.IsInSource).Select(place => FolderOf(place.SourceTree!.FilePath)).Distinct()
                   where IsWantedBy(folder)(used)
                   select new FolderUse(file.FilePath, name.GetLocation().GetLineSpan().StartLinePosition.Line + 1, symbol.Name, used)];

        Func<string, bool> IsWantedBy(string folder) => used => used != folder && isWanted(folder, used);
    }

    /// <summary>The whole folder of a relative path, such as "Tasks/Client".</summary>
    public static string FolderOf(string file) => Path.GetDirectoryName(file)!.Replace('\\', '/');

    public override string ToString() => $"{File}:{Line} uses {Name} of {UsedFolder}/";

    private static IEnumerable<string> DeclaredNames(SyntaxTree file) => file.GetRoot().DescendantNodes().Select(node => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        DelegateDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
        _ => null,
    }).OfType<string>();

    private static ISymbol? Bind(SemanticModel model, SimpleNameSyntax name)
    {
        var found = model.GetSymbolInfo(name);
        return found.Symbol ?? found.CandidateSymbols.FirstOrDefault();
    }

    private static CSharpCompilation Compile(string project, List<SyntaxTree> files)
    {
        var projectFile = Directory.GetFiles(project, "*.csproj").Single();
        var usings = XDocument.Load(projectFile).Descendants("Using")
            .Select(one => (one.Attribute("Alias") is { } alias ? $"{alias.Value} = " : "") + one.Attribute("Include")!.Value)
            .Concat(ImplicitUsings).Select(name => $"global using {name};");
        var assemblies = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path) is var name && (name == "AgentNet.Rules.dll" || !name.StartsWith("AgentNet", StringComparison.Ordinal)));
        return CSharpCompilation.Create(
            Path.GetFileNameWithoutExtension(projectFile),
            [.. files, CSharpSyntaxTree.ParseText(string.Concat(usings))],
            assemblies.Select(path => MetadataReference.CreateFromFile(path)));
    }
}
