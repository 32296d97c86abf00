using System.Diagnostics.CodeAnalysis;
using System.Text;
using AgentNet.Tasks;

namespace AgentNet.AI.Exchanges;

/// <summary>The id of the message with a stored answer of a model. It is the same in each attempt.</summary>
internal static class AnswerId
{
    /// <param name="prefix">Precedes the names of the steps of its run. Empty for the first run of the hosted agent itself.</param>
    public static string Create(string taskId, string prefix, int number) =>
        prefix == "" ? $"{taskId}-{number}" : $"{taskId}-{TaskIds.Hash(Encoding.UTF8.GetBytes(prefix))}-{number}";

    public static bool IsOf(string taskId, [NotNullWhen(true)] string? id) =>
        id?.Length > taskId.Length && id[taskId.Length] == '-' && id.StartsWith(taskId, StringComparison.Ordinal);

    public static bool IsOfFirstRun(string taskId, string id) => id.LastIndexOf('-') == taskId.Length;
}
