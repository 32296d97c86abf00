using System.Collections.Concurrent;
using System.Collections.Immutable;
using AgentNet.Analyzers.Reading;
using AgentNet.Analyzers.Rules;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace AgentNet.Analyzers;

/// <summary>Finds code that goes wrong when the method of a task runs again. See docs/durable/analyzer.md.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class DurableCodeAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        Descriptors.ChangingValue,
        Descriptors.SwallowedSleep,
        Descriptors.StepInLoop,
        Descriptors.UnrecordedRace,
        Descriptors.LostSignal,
        Descriptors.UnreadableResult,
        Descriptors.MissingKey,
        Descriptors.LostScope,
    ];

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName(DurableCall.ContextType) is null) return;

            // A file at a time, since a value may come from another method of the file than the call that it breaks.
            var models = new ConcurrentDictionary<SyntaxTree, SemanticModel>();
            start.RegisterSemanticModelAction(file => Analyze(file, new SourceCode(file.SemanticModel, models, file.CancellationToken)));
        });
    }

    private static void Analyze(SemanticModelAnalysisContext file, SourceCode source)
    {
        var reported = new HashSet<(string, Location)>();
        foreach (var node in file.SemanticModel.SyntaxTree.GetRoot(file.CancellationToken).DescendantNodes().Where(IsWorthBinding))
            foreach (var finding in Check(source.GetOperation(node), source))
                if (reported.Add((finding.Id, finding.Location))) file.ReportDiagnostic(finding);
    }

    private static IEnumerable<Diagnostic> Check(IOperation? operation, SourceCode source) => operation switch
    {
        _ when DurableCall.From(operation) is { } call =>
        [
            .. ChangingValueRule.Check(call, source), .. StepInLoopRule.Check(call, source), .. UnreadableResultRule.Check(call, source),
            .. MissingKeyRule.Check(call, source),
        ],
        IInvocationOperation other =>
        [
            .. SwallowedSleepRule.Check(other, source), .. UnrecordedRaceRule.Check(other, source), .. LostSignalRule.Check(other, source),
            .. LostScopeRule.Check(other),
        ],
        ITryOperation attempt => SwallowedSleepRule.Check(attempt, source),
        _ => [],
    };

    /// <summary>Binding is what costs time, and most code has none of these names.</summary>
    private static bool IsWorthBinding(SyntaxNode node) => node switch
    {
        TryStatementSyntax attempt => attempt.Catches.Count > 0 && attempt.Block.DescendantNodes().OfType<AwaitExpressionSyntax>().Any(),
        InvocationExpressionSyntax call => SourceCode.NameOf(call)?.Identifier.ValueText switch
        {
            null => false,
            "WhenAny" or "WaitAsync" or "Use" or "Suppress" => true,
            "ConfigureAwait" => call.ArgumentList.Arguments.Any(argument => argument.Expression is not LiteralExpressionSyntax),
            var name => DurableCall.IsKnownName(name),
        },
        _ => false,
    };
}
