using System.Collections;
using System.CommandLine;
using AgentNet.Cli.Hosting;
using AgentNet.Cli.Output;
using AgentNet.Common.Compatibility;
using AgentNet.Dashboard;
using AgentNet.Gateway;
using AgentNet.Gateway.Connections;
using AgentNet.Joining;
using AgentNet.ReadyAgents;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace AgentNet.Cli.Commands;

internal static class ConfigCommand
{
    // The values of these settings are keys, or may contain passwords.
    private static readonly string[] Secrets =
        ["Database", "JoinKey", "ApiKeys", "ReadOnlyKeys", "Key", "KeyHash", "Keys", "PrivateKeys", "Secret", "PreviousSecret", "ClientSecret"];

    public static CliCommand Create()
    {
        var path = new Argument<string?>("PATH") { Description = "Only settings below this one, such as AgentNet:Tasks", Arity = ArgumentArity.ZeroOrOne };
        var show = new CliCommand("show", "Prints every setting with its value and the source of the value", "agentnet config show AgentNet:Tasks") { path };
        show.SetAction(context =>
        {
            var below = context.Get(path) ?? "";
            var running = FindRunningDefaults(context);
            var configuration = running is null
                ? context.Configuration
                : new ConfigurationManager().AddSettings(context.Typed, new Dictionary<string, string?> { [DefaultSettings.Key] = running });
            var settings = Read<AgentNetOptions>(configuration, AgentNetOptions.Section)
                .Concat(Read<GatewayOptions>(configuration, GatewayOptions.Section))
                .Concat(Read<DashboardOptions>(configuration, DashboardOptions.Section))
                .Concat(Read<ReadyAgentsOptions>(configuration, ReadyAgentsOptions.Section))
                .Concat(ReadEach<ModelOptions>(configuration, ModelOptions.Section))
                .Concat(ReadEach<ModelAgentOptions>(configuration, ModelAgentOptions.Section))
                .Concat(ReadEach<ConnectionOptions>(configuration, ConnectionOptions.Section))
                .Where(setting => $"{setting.Key}:".StartsWith(below == "" ? "" : $"{below}:", StringComparison.OrdinalIgnoreCase))
                .Select(setting => running is not null && setting.Key == DefaultSettings.Key ? setting with { From = "running node" } : setting)
                .ToList();
            if (settings.Count == 0) throw new AgentNetException("invalid-setting", $"There is no setting '{below}'. List all with: agentnet config show");

            foreach (var warning in HoconSections.FindUnknown(configuration)) context.Tell(warning);
            context.Print(settings, () => context.PrintTable(["KEY", "VALUE", Column.Optional("FROM")], settings.Select(setting => new[] { setting.Key, setting.Value, setting.From })));
        });
        return new CliCommand("config", "Shows the configuration", "agentnet config show") { show };
    }

    /// <summary>Returns the defaults of a program that runs on the data folder, which may name them in its code.</summary>
    private static string? FindRunningDefaults(CommandContext context) =>
        !context.Options.NamesDefaults && LocalNode.FindProgramOn(context.Options.DataFolder) is { } program
        && (program.DefaultsInUse ?? program.Defaults) is var release && DefaultSettings.IsKnown(release)
            ? release
            : null;

    private static IEnumerable<Setting> Read<T>(IConfigurationRoot configuration, string section)
        where T : class, new() => Flatten(section, AgentNetOptions.Read<T>(configuration, section), configuration);

    /// <summary>Reads a section whose entries are named by the user.</summary>
    private static IEnumerable<Setting> ReadEach<T>(IConfigurationRoot configuration, string section)
        where T : class, new() => AgentNetOptions.ReadEach<T>(configuration, section)
            .SelectMany(entry => Flatten($"{section}:{entry.Key}", entry.Value, configuration));

    private static IEnumerable<Setting> Flatten(string path, object options, IConfigurationRoot configuration) =>
        options.GetType().GetProperties().SelectMany(property =>
        {
            var (key, value) = ($"{path}:{property.Name}", property.GetValue(options));
            if (value?.GetType().Namespace?.StartsWith(nameof(AgentNet), StringComparison.Ordinal) == true && !property.PropertyType.IsEnum) return Flatten(key, value, configuration);

            if (value is IDictionary { Count: > 0 } entries && entries is not (IDictionary<string, string> or IDictionary<string, int>))
                return entries.Keys.Cast<string>().SelectMany(name => Flatten($"{key}:{name}", entries[name]!, configuration));

            if (options is ModelOptions && value is Dictionary<string, string> { Count: > 0 } named)
            {
                var isSecret = property.Name == nameof(ModelOptions.Headers);
                return named.Select(one => new Setting($"{key}:{one.Key}", isSecret ? "(hidden)" : one.Value, OriginOf($"{key}:{one.Key}", configuration)));
            }

            var text = value is IEnumerable list and not string ? string.Join(", ", list.Cast<object>()) : $"{value}";
            return [new Setting(key, text != "" && Secrets.Contains(property.Name) ? "(hidden)" : text, OriginOf(key, configuration))];
        });

    private static string OriginOf(string key, IConfigurationRoot configuration)
    {
        var source = configuration.Providers.LastOrDefault(source => (source.TryGet(key, out var value) && value is not null) || source.GetChildKeys([], key).Any());
        return source switch
        {
            null => DefaultSettings.Of(configuration).Any(chosen => chosen.Key == key) ? DefaultSettings.Key : "default",
            FileConfigurationProvider => "file",
            EnvironmentVariablesConfigurationProvider => "environment",
            _ => source == configuration.Providers.Last() ? "command line" : "default",
        };
    }

    private sealed record Setting(string Key, string Value, string From);
}
