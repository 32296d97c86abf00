using AgentNet.Agents;
using AgentNet.AI.Evaluation.Scores;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.Common;

namespace AgentNet.Node.Diagnosis;

/// <summary>Warns about settings that are valid, but probably do not do what they were meant to.</summary>
internal sealed class SettingWarnings(
    IConfiguration configuration, AgentNetOptions options, AgentCatalog catalog, ModelPrices prices, IEnumerable<Scorer> scorers,
    NodeWait wait, ILogger<SettingWarnings> logger)
{
    public void Log()
    {
        string[] warnings =
        [
            .. FindMisplacedSections(), .. FindMisspeltCapabilities(), .. FindMisspeltResources(), .. FindMisspeltTenants(), .. FindUnknownPools(),
            .. FindFreeOutput(), .. FindWebhooksWithoutServer(),
        ];
        foreach (var warning in warnings) logger.LogWarning("{Warning}", warning);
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
        var named = options.Caps.Select(cap => (Place: $"The quota '{cap.Key}'", Name: cap.Value.Capability))
            .Concat(options.Tasks.KeepVersion.Select(name => (Place: "AgentNet:Tasks:KeepVersion", Name: name)))
            .Concat(scorers.Select(scorer => (Place: "A score", Name: scorer.Capability)));
        return
            from one in named.Distinct()
            where one.Name != "" && !own.Contains(one.Name)
            let near = own.Find(name => NearestName.IsNear(one.Name, name))
            where near is not null
            select $"{one.Place} names the capability '{one.Name}', which this program does not have. Did you mean '{near}'?";
    }

    // Other nodes may have the resource.
    private IEnumerable<string> FindMisspeltResources()
    {
        var known = options.ReadResources().Concat(catalog.Agents.SelectMany(agent => agent.Needs)).Select(resource => resource.Name).ToList();
        return
            from cap in options.Caps
            from name in cap.Value.Resources.Keys
            where !known.Contains(name, StringComparer.OrdinalIgnoreCase)
            let near = known.Find(other => NearestName.IsNear(name, other))
            where near is not null
            select $"The quota '{cap.Key}' names the resource '{name}', which this program neither has nor needs. Did you mean '{near}'?";
    }

    // Tenants may also come from tokens, so only a name that is nearly that of a client's tenant without such settings counts.
    private IEnumerable<string> FindMisspeltTenants()
    {
        var known = configuration.GetSection("Gateway:Clients").GetChildren().Select(client => client["Tenant"]).OfType<string>().ToHashSet();
        var named = options.Tenants.Keys.Select(name => (Place: "AgentNet:Tenants", Name: name))
            .Concat(options.Caps.Where(cap => cap.Value.Tenant != "").Select(cap => (Place: "AgentNet:Caps", Name: cap.Value.Tenant)))
            .ToHashSet();
        return
            from one in named
            where !known.Contains(one.Name)
            let near = known.FirstOrDefault(name => !named.Contains((one.Place, name)) && NearestName.IsNear(one.Name, name))
            where near is not null
            select $"'{one.Place}' names the tenant '{one.Name}', which no client in Gateway:Clients has. Did you mean '{near}'?";
    }

    private IEnumerable<string> FindUnknownPools()
    {
        var own = catalog.Agents.ToDictionary(agent => agent.Name);
        return
            from name in options.Pools.Keys
            where new NamedSettings<AgentDefinition>(own).Find(name) is null
            select $"'AgentNet:Pools:{name}' has no effect, since this program has no such agent{NearestName.Suggest(name, [.. own.Keys])}";
    }

    private IEnumerable<string> FindWebhooksWithoutServer() =>
        from name in options.Webhooks.Keys
        where !wait.IsWebApplication
        select $"No route serves the webhook '{name}', since this program is no web application. "
            + $"Move 'AgentNet:Webhooks:{name}' to one that calls MapAgentWebhooks.";

    private IEnumerable<string> FindFreeOutput() =>
        from entry in configuration.GetSection(ModelPrices.Section).GetChildren()
        where prices.FindByKey(entry.Key) is { Input: > 0 } && string.IsNullOrEmpty(entry["OutputPrice"])
        select $"'{entry.Path}' has an InputPrice and no OutputPrice, so its answers count as free. Set OutputPrice, to 0 if they are.";
}
