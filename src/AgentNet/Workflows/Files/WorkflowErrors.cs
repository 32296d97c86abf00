using YamlDotNet.Core;

namespace AgentNet.Workflows.Files;

/// <summary>Collects all errors in a workflow file, and formats them as compilers do: file:line:column.</summary>
internal sealed class WorkflowErrors(string file)
{
    // One mistake can cause an error in every following line, and nobody reads more than this.
    private const int MaxShown = 20;

    private readonly SortedSet<(long Line, long Column, string Message)> _errors = [];

    public bool Any => _errors.Count > 0;

    public void Add(Mark place, string message) => _errors.Add((place.Line, place.Column, message));

    public AgentNetException ToException() =>
        new("invalid-workflow", string.Join('\n', _errors.Take(MaxShown).Select(error => $"{file}:{error.Line}:{error.Column}: {error.Message}")));
}
