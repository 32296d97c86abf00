using System.Collections;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace AgentNet.EntityFrameworkCore;

/// <summary>
/// The entities of a context without unsaved changes. A rollback leaves a context as it is, so without <see cref="Restore"/> a second try would
/// repeat the changes of the first one, or take them as saved.
/// </summary>
internal sealed class TrackedEntities(DbContext db)
{
    private readonly List<Snapshot> _snapshots = [.. db.ChangeTracker.Entries().Select(Snapshot.Of)];

    public void Restore()
    {
        var tracker = db.ChangeTracker;
        var settings = (tracker.AutoDetectChangesEnabled, tracker.CascadeDeleteTiming, tracker.DeleteOrphansTiming);
        (tracker.AutoDetectChangesEnabled, tracker.CascadeDeleteTiming, tracker.DeleteOrphansTiming) = (false, CascadeTiming.Never, CascadeTiming.Never);
        try
        {
            foreach (var entry in tracker.Entries().ToList()) entry.State = EntityState.Detached;
            foreach (var snapshot in _snapshots) snapshot.Restore();
            foreach (var snapshot in _snapshots) snapshot.Entry.State = EntityState.Unchanged;
        }
        finally
        {
            (tracker.AutoDetectChangesEnabled, tracker.CascadeDeleteTiming, tracker.DeleteOrphansTiming) = settings;
        }
    }

    private sealed record Snapshot(
        EntityEntry Entry, PropertyValues Values, List<(NavigationEntry Navigation, bool IsLoaded, List<object> Targets)> Navigations)
    {
        public static Snapshot Of(EntityEntry entry) =>
            new(entry, entry.OriginalValues.Clone(), [.. entry.Navigations.Select(navigation => (navigation, navigation.IsLoaded, TargetsOf(navigation)))]);

        public void Restore()
        {
            Entry.CurrentValues.SetValues(Values);
            Entry.OriginalValues.SetValues(Values);
            foreach (var (navigation, isLoaded, targets) in Navigations)
            {
                if (!TargetsOf(navigation).SequenceEqual(targets, ReferenceEqualityComparer.Instance)) Set(navigation, targets);
                if (navigation.IsLoaded != isLoaded) navigation.IsLoaded = isLoaded;
            }
        }

        private static List<object> TargetsOf(NavigationEntry navigation) => navigation.CurrentValue switch
        {
            null => [],
            IEnumerable items when navigation.Metadata.IsCollection => [.. items.Cast<object>()],
            var target => [target],
        };

        private void Set(NavigationEntry navigation, List<object> targets)
        {
            if (navigation.Metadata.GetCollectionAccessor() is not IClrCollectionAccessor collection)
            {
                navigation.CurrentValue = targets.SingleOrDefault();
                return;
            }

            foreach (var item in TargetsOf(navigation)) collection.Remove(Entry.Entity, item);
            foreach (var item in targets) collection.Add(Entry.Entity, item, forMaterialization: false);
        }
    }
}
