using System.Collections.Immutable;
using System.Composition;
using AgentNet.Analyzers.Reading;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace AgentNet.Analyzers.Fixes;

/// <summary>Corrects the findings that have one obvious correction. Each is a change of a few words, so the layout of the code stays as it is.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp)]
[Shared]
public sealed class DurableCodeFixes : CodeFixProvider
{
    public override ImmutableArray<string> FixableDiagnosticIds { get; } =
    [
        Descriptors.ChangingValue.Id,
        Descriptors.SwallowedSleep.Id,
        Descriptors.StepInLoop.Id,
        Descriptors.UnrecordedRace.Id,
        Descriptors.UnreadableResult.Id,
        Descriptors.MissingKey.Id,
    ];

    public override FixAllProvider GetFixAllProvider() => WellKnownFixAllProviders.BatchFixer;

    public override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        foreach (var finding in context.Diagnostics)
        {
            // The fix of a result changes its type, which may be in another file.
            var place = finding.AdditionalLocations.FirstOrDefault() ?? finding.Location;
            var document = context.Document.Project.GetDocument(place.SourceTree);
            if (document is null || await document.GetSemanticModelAsync(context.CancellationToken).ConfigureAwait(false) is not { } model) continue;

            var root = await model.SyntaxTree.GetRootAsync(context.CancellationToken).ConfigureAwait(false);
            if (FindFix(finding, root.FindNode(place.SourceSpan, getInnermostNodeForTie: true), model) is not var (title, change)) continue;

#pragma warning disable RS1010 // `dotnet format` applies only fixes with the key of the first finding, which may have no fix. So none has a key.
            context.RegisterCodeFix(CodeAction.Create(title, ApplyAsync), finding);
#pragma warning restore RS1010

            async Task<Document> ApplyAsync(CancellationToken cancellationToken) =>
                document.WithText((await document.GetTextAsync(cancellationToken).ConfigureAwait(false)).WithChanges(change));
        }
    }

    private static (string Title, TextChange Change)? FindFix(Diagnostic finding, SyntaxNode node, SemanticModel model)
    {
        if (finding.Properties.TryGetValue(Descriptors.Key, out var key)) return key is not null && node is SimpleNameSyntax use ? AddKey(use, key) : null;
        if (finding.Id == Descriptors.StepInLoop.Id && node is SimpleNameSyntax name)
            return ("Use EachAsync", new TextChange(name.Identifier.Span, "EachAsync"));
        if (finding.Id == Descriptors.SwallowedSleep.Id) return node is CatchClauseSyntax clause ? AddFilter(clause, model) : null;
        if (node is PropertyDeclarationSyntax { AccessorList.Accessors: { Count: 1 } accessors })
            return ("Add a private setter", new TextChange(new TextSpan(accessors[0].Span.End, 0), " private init;"));

        if (finding.Properties.GetValueOrDefault(Descriptors.Replacement) is not { } member || FindContext(node, model) is not { } context) return null;

        var arguments = finding.Id == Descriptors.UnrecordedRace.Id ? $"({TimeOf((InvocationExpressionSyntax)node, model)})" : "";
        return ($"Use {context}.{member}", new TextChange(node.Span, $"{context}.{member}{arguments}"));
    }

    private static (string Title, TextChange Change) AddKey(SimpleNameSyntax name, string key)
    {
        var arguments = name.Ancestors().OfType<InvocationExpressionSyntax>().First().ArgumentList;
        var end = arguments.Arguments.Count == 0 ? arguments.OpenParenToken.Span.End : arguments.Arguments.Span.End;
        var between = name.SyntaxTree.GetText().ToString(TextSpan.FromBounds(name.Identifier.Span.End, end));
        var (title, method) = name.Identifier.Text == "OnceAsync" ? ("Use EachAsync with a key", "EachAsync") : ("Add a key", name.Identifier.Text);
        return (title, new TextChange(TextSpan.FromBounds(name.SpanStart, end), $"{method}{between}{(arguments.Arguments.Count == 0 ? "" : ", ")}key: {key}"));
    }

    private static string TimeOf(InvocationExpressionSyntax delay, SemanticModel model)
    {
        var arguments = delay.ArgumentList.Arguments;
        var time = arguments.First(argument => argument.NameColon?.Name.Identifier.Text is null or "delay" or "millisecondsDelay").Expression;
        return model.GetTypeInfo(time).Type.Is("System.TimeSpan") ? $"{time}" : $"{NameOf("System.TimeSpan", delay, model)}.FromMilliseconds({time})";
    }

    private static (string Title, TextChange Change)? AddFilter(CatchClauseSyntax clause, SemanticModel model)
    {
        if (clause.Declaration is { } caught && model.GetTypeInfo(caught.Type).Type.Is("AgentNet.TaskSleepsException")) return null;

        var type = clause.Declaration?.Type.ToString() ?? NameOf("System.Exception", clause, model);
        var error = clause.Declaration?.Identifier.Text is { Length: > 0 } declared ? declared : FindFreeName(clause);
        var filter = $"{error} is not {NameOf("AgentNet.TaskSleepsException", clause, model)}" + clause.Filter?.FilterExpression switch
        {
            null => "",
            var other when other.Kind() is SyntaxKind.LogicalOrExpression or SyntaxKind.ConditionalExpression or SyntaxKind.CoalesceExpression
                || other is AssignmentExpressionSyntax => $" && ({other})",
            var other => $" && {other}",
        };
        var header = TextSpan.FromBounds(clause.SpanStart, clause.Block.GetFirstToken().GetPreviousToken().Span.End);
        return ("Let TaskSleepsException pass", new TextChange(header, $"catch ({type} {error}) when ({filter})"));
    }

    /// <summary>Returns a name that neither hides nor collides with one of the member. Other catch clauses beside this one may have the same.</summary>
    private static string FindFreeName(CatchClauseSyntax clause)
    {
        var member = clause.Ancestors().First(outer => outer is CompilationUnitSyntax or (MemberDeclarationSyntax and not GlobalStatementSyntax));
        var used = member.DescendantTokens(node => node is not CatchClauseSyntax other || other.Contains(clause) || clause.Contains(other))
            .Select(token => token.ValueText).ToImmutableHashSet();
        return Enumerable.Range(1, used.Count + 1).Select(number => number == 1 ? "error" : $"error{number}").First(name => !used.Contains(name));
    }

    /// <summary>Returns the name of the only TaskContext that code can use at this place.</summary>
    private static string? FindContext(SyntaxNode node, SemanticModel model)
    {
        var wall = node.Ancestors().FirstOrDefault(outer => outer switch
        {
            AnonymousFunctionExpressionSyntax lambda => lambda.Modifiers.Any(SyntaxKind.StaticKeyword),
            LocalFunctionStatementSyntax local => local.Modifiers.Any(SyntaxKind.StaticKeyword),
            _ => outer is MemberDeclarationSyntax,
        });
        var contexts = model.LookupSymbols(node.SpanStart).OfType<IParameterSymbol>()
            .Where(parameter => parameter.Type.Is(DurableCall.ContextType) && parameter.Locations.All(at => wall?.Span.Contains(at.SourceSpan) == true))
            .ToList();
        return contexts.Count == 1 ? contexts[0].Name : null;
    }

    private static string NameOf(string type, SyntaxNode place, SemanticModel model) =>
        model.Compilation.GetTypeByMetadataName(type)?.ToMinimalDisplayString(model, place.SpanStart) ?? type;
}
