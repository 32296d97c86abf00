using System.Text.Json;
using AgentNet.Common;
using AgentNet.Common.Settings;
using AgentNet.Gateway;
using AgentNet.Tasks;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Hosting;

/// <summary>
/// Finds sections of a HOCON file that nothing reads. Only `agentnet` reads HOCON, so no section belongs to an application. They are warnings, since
/// earlier releases start with such a file.
/// </summary>
internal static class HoconSections
{
    private static readonly string[] Known = [.. HoconKeys.Sections.Keys, "akka", "Logging", "Kestrel"];

    // The usual names of these subjects in other systems.
    private static readonly Dictionary<string, string> Meant = new(StringComparer.OrdinalIgnoreCase)
    {
        ["scheduler"] = "agentnet.tasks, agentnet.balancing or agentnet.schedules",
        ["registry"] = "agentnet.health",
        ["messaging"] = "agentnet.signals, or akka.remote for the transport",
        ["container"] = "agentnet.hosted-workers or agentnet.container-engine",
        ["consensus"] = "agentnet.database",
        ["security"] = "gateway.api-keys, agentnet.certificate or agentnet.seal",
    };

    public static IEnumerable<string> FindUnknown(IConfigurationRoot configuration) =>
        from name in configuration.Providers.OfType<HoconFile>().SelectMany(file => file.Sections)
        let key = name.Replace("-", "")
        where !Known.Contains(key, StringComparer.OrdinalIgnoreCase)
        select $"{SettingPlace.Find(configuration, key)}The section '{name}' has no effect. {Advise(configuration.GetSection(key))}";

    private static string Advise(IConfigurationSection section)
    {
        var settings = ListSettings().ToList();
        var meant = settings.Where(setting => !Meant.ContainsKey(section.Key) && NearestName.IsNear(section.Key, setting.Name)).Take(1).ToList();
        if (meant.Count == 0) meant = [.. section.GetChildren().SelectMany(FindNamesake)];

        var guess = meant.Count > 0 ? string.Join(" and ", meant.Select(setting => setting.Path))
            : Meant.GetValueOrDefault(section.Key) ?? Array.Find(Known, known => NearestName.IsNear(section.Key, known))?.ToLowerInvariant();
        return $"{(guess is null ? "" : $"Did you mean {guess}? ")}`agentnet config show` lists all settings.";

        IEnumerable<(string Name, string Path)> FindNamesake(IConfigurationSection child) =>
            settings.Where(one => one.Name.Equals(child.Key, StringComparison.OrdinalIgnoreCase)).Take(1);
    }

    private static IEnumerable<(string Name, string Path)> ListSettings() =>
        from section in ((string Path, Type Type)[])
            [("agentnet.tasks", typeof(TaskOptions)), ("agentnet", typeof(AgentNetOptions)), ("gateway", typeof(GatewayOptions))]
        from property in section.Type.GetProperties()
        select (property.Name, $"{section.Path}.{JsonNamingPolicy.KebabCaseLower.ConvertName(property.Name)}");
}
