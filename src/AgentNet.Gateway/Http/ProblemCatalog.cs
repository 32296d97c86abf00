using System.Reflection;

namespace AgentNet.Gateway;

/// <summary>Explains every error code, with its HTTP status and what to do about it. `agentnet explain` shows this too.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ProblemCatalog
{
    /// <summary>The codes that the features of the core and of the gateway declare, in alphabetical order.</summary>
    public static IReadOnlyList<KnownProblem> All { get; } =
    [
        .. new[] { typeof(AgentNetBuilder).Assembly, typeof(ProblemCatalog).Assembly }
            .SelectMany(assembly => assembly.GetCustomAttributes<ErrorCodeAttribute>())
            .Select(declared => new KnownProblem(declared.Code, declared.Status, declared.Title, declared.Remedy))
            .OrderBy(problem => problem.Code, StringComparer.Ordinal),
    ];

    public static KnownProblem? Find(string code) => All.FirstOrDefault(problem => problem.Code == code);
}

/// <summary>A stable code, its HTTP status, and what to do about it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KnownProblem(string Code, int Status, string Title, string Remedy);
