using AgentNet.Dashboard;
using AgentNet.Gateway;
using AgentNet.Gateway.Connections;
using AgentNet.ReadyAgents;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Hosting;

/// <summary>
/// Turns a path of HOCON into a key of .NET configuration: agentnet.tasks.max-open becomes AgentNet:Tasks:MaxOpen. Settings below "akka" keep
/// their names, and configure the actor system.
/// </summary>
internal static class HoconKeys
{
    /// <summary>The options that read each section. Their dictionaries have the names that the user chooses.</summary>
    public static IReadOnlyDictionary<string, Type> Sections { get; } = new Dictionary<string, Type>(StringComparer.OrdinalIgnoreCase)
    {
        [AgentNetOptions.Section] = typeof(AgentNetOptions),
        [GatewayOptions.Section] = typeof(GatewayOptions),
        [DashboardOptions.Section] = typeof(DashboardOptions),
        [ReadyAgentsOptions.Section] = typeof(ReadyAgentsOptions),
        [ModelOptions.Section] = typeof(Dictionary<string, ModelOptions>),
        [ModelAgentOptions.Section] = typeof(Dictionary<string, ModelAgentOptions>),
        [ConnectionOptions.Section] = typeof(Dictionary<string, ConnectionOptions>),
    };

    /// <param name="keepsNames">Whether the names that the user chooses keep their hyphens.</param>
    public static string Of(string[] place, bool keepsNames)
    {
        if (place[0] == "akka") return ConfigurationPath.Combine(place);

        var keys = Array.ConvertAll(place, name => name.Replace("-", ""));
        var type = Sections.GetValueOrDefault(keys[0]);

        // The names of a model's headers and fields go to its server, under all defaults.
        var isSent = Array.ConvertAll(keys, key => key.ToLowerInvariant()) is ["models", _, "headers" or "extrafields", ..];
        for (var index = 1; index < keys.Length; index++)
        {
            var entryType = FindEntryType(type);
            if (entryType is not null && (keepsNames || (isSent && index > 2))) keys[index] = place[index];
            type = entryType ?? FindSettingType(type, keys[index]);
        }

        return ConfigurationPath.Combine(keys);
    }

    /// <summary>Returns null unless the user names the entries. A text has entries if it stands for JSON, like a field of an input.</summary>
    private static Type? FindEntryType(Type? type) => type == typeof(string) ? type
        : type is { IsGenericType: true } && type.GetGenericTypeDefinition() == typeof(Dictionary<,>) ? type.GenericTypeArguments[1]
        : null;

    // The section Logging has no options. The category of a hosted worker ends with its name.
    private static Type? FindSettingType(Type? options, string key) => options is null
        ? (key.Equals("LogLevel", StringComparison.OrdinalIgnoreCase) ? typeof(Dictionary<string, string>) : null)
        : Array.Find(options.GetProperties(), property => property.Name.Equals(key, StringComparison.OrdinalIgnoreCase))?.PropertyType;
}
