using System.Collections.Concurrent;
using AgentNet.Common.Compatibility;

namespace AgentNet;

/// <summary>The defaults of the program, and those of tasks that began with others.</summary>
public sealed partial class AgentNetOptions
{
    private readonly ConcurrentDictionary<string, AgentNetOptions> _ofTasks = [];
    private HashSet<Change> _setByProgram = [];
    private string? _defaultsOfStore;
    private string? _defaultsOfTask;

    /// <summary>Whether the code or the configuration has chosen <see cref="Defaults"/>.</summary>
    internal bool NamesDefaults { get; private set; }

    /// <summary>The defaults of the program. If it names none, they are known once the store is open.</summary>
    internal string DefaultsInUse => _defaultsOfStore ?? Defaults;

    /// <summary>The changes that the defaults lack, except those whose settings the program gives by themselves.</summary>
    internal IEnumerable<Change> MissingChanges => Change.All.Where(change => !Has(change) && !_setByProgram.Contains(change));

    internal bool Has(Change change) => change.IsIn(change.StaysWithTask ? _defaultsOfTask ?? DefaultsInUse : DefaultsInUse);

    /// <summary>Gives a program that names no defaults the behaviour that it had on an earlier release.</summary>
    internal void KeepBehaviourOf(EarlierRelease release)
    {
        if (NamesDefaults || release.Unnamed == DefaultsInUse) return;

        _defaultsOfStore = release.Unnamed;
        BindSettings(Change.All.Where(Has));
    }

    /// <summary>Returns the options for a task that began with these defaults.</summary>
    internal AgentNetOptions ForTask(string defaults) => defaults == DefaultsInUse ? this : _ofTasks.GetOrAdd(defaults, CopyForTask);

    private AgentNetOptions CopyForTask(string defaults)
    {
        var copy = (AgentNetOptions)MemberwiseClone();
        copy.Tasks = Tasks.Copy();

        // After a rollback, a task may have the defaults of a later release.
        copy._defaultsOfTask = DefaultSettings.IsKnown(defaults) ? defaults : DefaultSettings.Newest;
        copy.BindSettings(Change.All.Where(change => change.StaysWithTask));
        return copy;
    }

    private void ReadDefaults(IConfiguration configuration)
    {
        NamesDefaults = configuration[DefaultSettings.Key] is not null;
        _setByProgram = [.. Change.All.Where(change => change.Setting is { } setting && configuration[setting.Key] is not null)];
    }

    private void BindSettings(IEnumerable<Change> changes)
    {
        var values =
            from change in changes.Except(_setByProgram)
            let setting = change.Setting
            where setting is not null
            select KeyValuePair.Create<string, string?>(setting.Key, Has(change) ? setting.After : setting.Before);
        new ConfigurationBuilder().AddInMemoryCollection(values).Build().GetSection($"{Section}:{nameof(Tasks)}").Bind(Tasks);
    }
}
