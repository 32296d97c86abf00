using AgentNet.Agents;
using AgentNet.Metering;
using AgentNet.Scores;

namespace AgentNet.Diagnosis;

/// <summary>Warns about settings that are valid, but probably do not do what they were meant to.</summary>
internal sealed class SettingWarnings(
    IConfiguration configuration, AgentNetOptions options, AgentCatalog catalog, ModelPrices prices, IEnumerable<Scorer> scorers,
    ILogger<SettingWarnings> logger)
{
    public void Log()
    {
        foreach (var warning in FindMisplacedSections().Concat(FindMisspeltCapabilities()).Concat(FindUnknownPools()).Concat(FindFreeOutput()))
            logger.LogWarning("{Warning}", warning);
    }

    /// <summary>Whether a section has settings, and all of them are known. Otherwise it belongs to the application.</summary>
    private static bool Fits(IConfigurationSection section, Type type) => section.GetChildren().ToList() is [_, ..] settings && (
        type.GetGenericArguments() is [_, var entry]
            ? settings.TrueForAll(named => Fits(named, entry))
            : settings.TrueForAll(setting => type.GetProperties().Any(known => known.Name.Equals(setting.Key, StringComparison.OrdinalIgnoreCase))));

    private IEnumerable<string> FindMisplacedSections() =>
        from section in typeof(AgentNetOptions).GetProperties()
        where Fits(configuration.GetSection(section.Name), section.PropertyType)
        select $"The section '{section.Name}' has no effect on the node. If it is meant for the node, move it to 'AgentNet:{section.Name}'.";

    // The capability may be one of another program, so only a name that is nearly one of this program counts.
    private IEnumerable<string> FindMisspeltCapabilities()
    {
        var own = catalog.Agents.SelectMany(agent => agent.Descriptor.Capabilities).Select(capability => capability.Name).ToList();
        var named = options.Caps.Select(cap => (Place: $"The cap '{cap.Key}'", Name: cap.Value.Capability))
            .Concat(options.Tasks.KeepVersion.Select(name => (Place: "AgentNet:Tasks:KeepVersion", Name: name)))
            .Concat(scorers.Select(scorer => (Place: "A score", Name: scorer.Capability)));
        return
            from one in named.Distinct()
            where one.Name != "" && !own.Contains(one.Name)
            let near = own.Find(name => NearestName.IsNear(one.Name, name))
            where near is not null
            select $"{one.Place} names the capability '{one.Name}', which this program does not have. Did you mean '{near}'?";
    }

    private IEnumerable<string> FindUnknownPools()
    {
        var own = catalog.Agents.ToDictionary(agent => agent.Name);
        return
            from name in options.Pools.Keys
            where new NamedSettings<AgentDefinition>(own).Find(name) is null
            select $"'AgentNet:Pools:{name}' has no effect, since this program has no such agent{NearestName.Suggest(name, [.. own.Keys])}";
    }

    private IEnumerable<string> FindFreeOutput() =>
        from entry in configuration.GetSection(ModelPrices.Section).GetChildren()
        where prices.FindByKey(entry.Key) is { Input: > 0 } && string.IsNullOrEmpty(entry["OutputPrice"])
        select $"'{entry.Path}' has an InputPrice and no OutputPrice, so its answers count as free. Set OutputPrice, to 0 if they are.";
}
