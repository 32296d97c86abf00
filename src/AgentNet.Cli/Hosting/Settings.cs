using System.CommandLine;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Ini;
using Microsoft.Extensions.Configuration.Json;

namespace AgentNet.Cli.Hosting;

/// <summary>The configuration of a node. Later sources override earlier ones: defaults, a file, the environment, the command line.</summary>
internal static class Settings
{
    public static ConfigurationManager AddSettings(this ConfigurationManager configuration, ParseResult typed, IReadOnlyDictionary<string, string?>? defaults = null)
    {
        configuration.AddInMemoryCollection([new("AgentNet:Service", "agentnet"), .. defaults ?? new Dictionary<string, string?>()]);
        if (typed.GetValue(GlobalOptions.Config) is { } file) configuration.AddFile(Path.GetFullPath(file));
        configuration
            .AddEnvironmentVariables("ASPNETCORE_")
            .AddEnvironmentVariables()
            .AddInMemoryCollection(ReadCommandLine(typed));
        HoconFile.ApplyDefaults(configuration);
        return configuration;
    }

    private static void AddFile(this IConfigurationBuilder configuration, string path)
    {
        var kind = Path.GetExtension(path).ToLowerInvariant();
        FileConfigurationSource file = kind switch
        {
            ".json" => new JsonConfigurationSource(),
            ".ini" => new IniConfigurationSource(),
            ".env" => throw Wrong("a file of variables. Load it into the shell: set -a; . ./.env; set +a"),
            ".yaml" or ".yml" or ".toml" or ".xml" => throw Wrong($"{kind[1..].ToUpperInvariant()}. Write settings as JSON, HOCON (.conf) or INI"),
            _ => new HoconFile.Definition(),
        };
        try
        {
            // This character replaces bytes that are not UTF-8.
            if (File.ReadAllText(path).Contains('\uFFFD')) throw Wrong("not UTF-8. Save it as UTF-8");

            file.Path = path;
            file.ResolveFileProvider();
            configuration.Add(file);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new AgentNetException("invalid-setting", $"The file {path} cannot be read: {Explain(wrong)}", wrong);
        }

        AgentNetException Wrong(string problem) => new("invalid-setting", $"The file {path} is {problem}.");
    }

    private static string Explain(Exception wrong)
    {
        var cause = wrong.GetBaseException();
        return cause is JsonException { LineNumber: { } line, BytePositionInLine: { } column }
            ? $"line {line + 1}, column {column + 1}: {cause.Message.Split(" LineNumber:")[0]}"
            : cause.Message;
    }

    private static Dictionary<string, string?> ReadCommandLine(ParseResult typed)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        if (typed.GetValue(GlobalOptions.Data) is { } folder) settings["AgentNet:DataFolder"] = folder;
        if (typed.GetResult(GlobalOptions.Join) is not null) settings["AgentNet:Join"] = typed.GetValue(GlobalOptions.Join) ?? "local";
        foreach (var setting in typed.GetValue(GlobalOptions.Set) ?? [])
        {
            if (setting.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw new AgentNetException("invalid-setting", $"'--set {setting}' has no value. Write --set AgentNet:Tasks:MaxOpen=500.");
            settings[key] = value;
        }

        return settings;
    }
}
