using System.Text;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>The networks that have passed on a task, as one of its labels. A task that returns to one of them would go around forever.</summary>
internal static class NetworkPath
{
    private const string Label = "networks=";

    /// <summary>The id of a network, which all its nodes share.</summary>
    public static string IdOf(CoordinatorJournal journal) => TaskIds.Hash(Encoding.UTF8.GetBytes(journal.StoreId));

    /// <summary>Returns the labels of a task for this network.</summary>
    /// <param name="labels">The labels that the task has in the other network.</param>
    /// <param name="from">The other network. Earlier versions do not name themselves.</param>
    /// <exception cref="AgentNetException">This network has already passed on the task.</exception>
    public static IReadOnlyList<string> Extend(IEnumerable<string> labels, string? from, string self)
    {
        var (path, others) = (new List<string>(), new List<string>());
        foreach (var label in labels)
        {
            if (label.StartsWith(Label, StringComparison.Ordinal)) path.AddRange(label[Label.Length..].Split(','));
            else others.Add(label);
        }

        if (from is not null && !path.Contains(from)) path.Add(from);
        return path.Contains(self)
            ? throw new AgentNetException("dependency-cycle", $"The task comes from this cluster, and another one has passed it back. Remove its capability from AgentNet:Uplink:Offer in one of them.")
            : [.. others, $"{Label}{string.Join(',', path.Append(self))}"];
    }
}
