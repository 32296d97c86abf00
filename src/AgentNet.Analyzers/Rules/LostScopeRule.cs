using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace AgentNet.Analyzers.Rules;

/// <summary>AGN008: C# drops the scope of a person or tenant at each "yield return", and a returned stream runs after its end.</summary>
internal static class LostScopeRule
{
    public static IEnumerable<Diagnostic> Check(IInvocationOperation call)
    {
        var method = call.TargetMethod;
        if (method.Name is not ("Use" or "Suppress")) yield break;
        if (method.ContainingType.ToDisplayString() is not ("AgentNet.People.CurrentPerson" or "AgentNet.Tenants.Tenant")) yield break;

        var code = FindScope(call.Syntax).SelectMany(statement => statement.DescendantNodesAndSelf(IsOwnCode)).ToList();
        var calls = code.OfType<AwaitExpressionSyntax>().Concat<SyntaxNode>(code.OfType<ForEachStatementSyntax>().Where(IsAwaited)).ToList();
        var exit = code.Find(node => node.IsKind(SyntaxKind.YieldReturnStatement) && calls.Exists(later => Follows(later, node)))
            ?? code.Find(node => node is ReturnStatementSyntax { Expression: { } result }
                && !result.DescendantNodesAndSelf().OfType<AwaitExpressionSyntax>().Any()
                && result.DescendantNodesAndSelf().OfType<InvocationExpressionSyntax>().Any(IsStream));
        if (exit is not null) yield return Diagnostic.Create(Descriptors.LostScope, exit.GetLocation(), $"{method.ContainingType.Name}.{method.Name}");

        bool IsStream(InvocationExpressionSyntax invocation) => call.SemanticModel!.GetTypeInfo(invocation).Type?.Name == "IAsyncEnumerable";

        // The next round of a loop follows too.
        bool Follows(SyntaxNode later, SyntaxNode yield) => later.SpanStart >= yield.Span.End || yield.Ancestors().Any(loop =>
            loop is ForStatementSyntax or CommonForEachStatementSyntax or WhileStatementSyntax or DoStatementSyntax
            && loop != later && loop.Contains(later) && code.Contains(loop));
    }

    private static bool IsAwaited(ForEachStatementSyntax loop) => !loop.AwaitKeyword.IsKind(SyntaxKind.None);

    private static bool IsOwnCode(SyntaxNode node) => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax);

    private static IEnumerable<StatementSyntax> FindScope(SyntaxNode call) => call.FirstAncestorOrSelf<StatementSyntax>() switch
    {
        UsingStatementSyntax scope => [scope.Statement],
        LocalDeclarationStatementSyntax { Parent: BlockSyntax block } declaration when !declaration.UsingKeyword.IsKind(SyntaxKind.None) =>
            block.Statements.SkipWhile(statement => statement != declaration).Skip(1),
        _ => [],
    };
}
