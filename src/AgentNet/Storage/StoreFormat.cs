using AgentNet.Common;

namespace AgentNet.Storage;

/// <summary>Lets nodes of two versions work side by side: data that the earlier version cannot read is written only once no node runs it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoreFormat([OfNode] ActorSystem system, Database database)
{
    /// <summary>
    /// The newest format that this build understands. Only some formats change the stored data, and keep earlier builds from opening the store. The
    /// others concern only requests between nodes.
    /// </summary>
    public const int Understood = Formats.Newest;

    /// <summary>Called before a feature is used.</summary>
    /// <param name="feature">One of <see cref="Feature"/>.</param>
    /// <exception cref="AgentNetException">Some nodes run a build that does not know it.</exception>
    public void Require(int feature)
    {
        NodeWait.Of(system).ThrowIfWaiting();
        if (!TryUse(feature)) throw Unfinished(feature);
    }

    /// <summary>Whether all nodes know a feature, for what can be left out until they do.</summary>
    /// <param name="feature">One of <see cref="Feature"/>.</param>
    public bool TryUse(int feature)
    {
        if (database.Format >= feature) return true;

        // A node that waits does not know the version of those that use the store.
        if (NodeWait.Of(system).IsWaiting || FindBelow(feature).Any()) return false;

        if (Formats.OfData.Contains(feature)) database.RaiseFormat(feature);
        return true;
    }

    /// <summary>Returns the same as <see cref="TryUse"/>, but never writes to the store. Call that before the feature is used.</summary>
    internal bool CanUse(int feature) => database.Format >= feature || !FindBelow(feature).Any();

    /// <summary>Whether this node knows that the store has the format of a feature already, so that using it rules out no rollback.</summary>
    internal bool IsInUse(int feature) => database.Format >= feature;

    [Obsolete("Name what is used: Require(Feature.Budgets).")]
    public void RequireNewest() => Require(Feature.Budgets);

    [Obsolete("Name what is used: TryUse(Feature.Steps).")]
    public bool TryUseNewest() => TryUse(Feature.Steps);

    private AgentNetException Unfinished(int format) => new(
        "update-unfinished", $"An earlier version runs on {string.Join(", ", FindBelow(format))} and could not read this. Update all nodes first.");

    private IEnumerable<string> FindBelow(int format) =>
        Cluster.Get(system).State.Members.Where(member => NodeId.FormatOf(member) < format).Select(NodeId.NameOf);
}
