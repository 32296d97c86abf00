using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using AgentNet.Common.Compatibility;
using AgentNet.Schedules;
using AgentNet.Tasks;

namespace AgentNet.Common.Settings;

/// <summary>
/// Reads options from a section of the configuration, and rejects invalid settings. The binder of .NET ignores unknown names and a
/// single value for a list, reads null as 0, and reads "30" as 30 days.
/// </summary>
internal sealed class SettingsReader(IConfiguration configuration)
{
    // The settings of AgentNetHttpClient, which a node may use to call another network.
    private const string SectionOfClients = "AgentNet:Client";

    // Earlier releases lack these settings, so a program that starts with them may have the same names in a section of its own.
    private static readonly string[] CommonNames = ["Region", "Zone", "Pools", "MaxAgents", "Threats", "Defaults"];

    private readonly Dictionary<string, string?> _values = new(StringComparer.OrdinalIgnoreCase);

    public T Read<T>(string section)
        where T : class, new()
    {
        RefuseMisspelt<T>(section, hasEntries: false);
        Collect(configuration.GetSection(section), typeof(T));
        RefuseUnknownDefaults(DefaultSettings.Key);
        RefuseUnknownDefaults(DefaultSettings.EarlierTasksKey);
        foreach (var setting in DefaultSettings.Of(configuration)) _values.TryAdd(setting.Key, setting.After);
        return new ConfigurationBuilder().AddInMemoryCollection(_values).Build().GetSection(section).Get<T>() ?? new T();
    }

    /// <summary>Rejects a section that has nearly this name and contains one of its settings. All others belong to other libraries.</summary>
    /// <param name="hasEntries">Whether the settings are one level below, in entries that are named by the user.</param>
    public void RefuseMisspelt<T>(string section, bool hasEntries)
    {
        // A program may have its own section "Model" beside "Models".
        if (section.Contains(':') || (hasEntries && configuration.GetSection(section).Exists())) return;

        var properties = Array.FindAll(typeof(T).GetProperties(), property => !CommonNames.Contains(property.Name));
        foreach (var other in configuration.GetChildren().Where(other => !Same(other.Key, section)))
        {
            var settings = hasEntries ? other.GetChildren().SelectMany(entry => entry.GetChildren()) : other.GetChildren();
            if (NearestName.IsNear(other.Key, section) && settings.Any(setting => properties.Any(property => Same(property.Name, setting.Key))))
                throw Wrong(other, $"There is no section '{other.Key}'; did you mean '{section}'?");

            // A variable such as GATEWAY_APIKEYS, with one underscore, is a mistake: ignoring it would leave the node without keys.
            if (!hasEntries && properties.FirstOrDefault(property => IsList(property.PropertyType) && Same(other.Key, $"{section}_{property.Name}")) is { } list)
                throw Wrong(other, $"There is no setting '{other.Key}'; write {section}__{list.Name}, with two underscores.");
        }
    }

    private void RefuseUnknownDefaults(string key)
    {
        if (configuration.GetSection(key) is { Value: { } release } setting && !DefaultSettings.IsKnown(release))
            throw Wrong(setting, $"'{key}' cannot be '{release}'. {DefaultSettings.Advice}");
    }

    private void Collect(IConfigurationSection section, Type options)
    {
        // The section itself may have a value: the environment variable AGENTNET may serve another purpose.
        if (section.Value is { Length: > 0 } && section.Path.Contains(':')) throw Wrong(section, $"'{section.Path}' is a group of settings, and cannot have a value of its own.");

        var known = options.GetProperties().ToDictionary(property => property.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var setting in section.GetChildren().Where(setting => !Same(setting.Path, SectionOfClients)))
        {
            if (!known.TryGetValue(setting.Key, out var property))
                throw Wrong(setting, $"There is no setting '{setting.Path}'{NearestName.Suggest(setting.Key, known.Keys)}");

            var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            if (type == typeof(Dictionary<string, string>) && property.Name is nameof(ScheduleOptions.Input) or "ExtraFields") CollectInput(setting);
            else if (type == typeof(Dictionary<string, string>) || type == typeof(Dictionary<string, int>))
                CollectNamed(setting, type.GetGenericArguments()[1]);
            else if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Dictionary<,>)) CollectEach(setting, type.GetGenericArguments()[1]);
            else if (IsList(type)) CollectList(setting);
            else if ((type.Assembly == options.Assembly || type.Assembly == typeof(TaskOptions).Assembly) && type.IsClass) Collect(setting, type);
            else if (CollectValue(setting, type) is { } value) Check(setting, value, property);
        }
    }

    /// <summary>Reads entries that are named by the user, each with its own settings.</summary>
    private void CollectEach(IConfigurationSection entries, Type options)
    {
        foreach (var entry in entries.GetChildren()) Collect(entry, options);
    }

    private void CollectInput(IConfigurationSection input)
    {
        var example = Same(input.Key, nameof(ScheduleOptions.Input)) ? "topic" : "enable_thinking";
        if (input.Value is { Length: > 0 })
            throw Wrong(input, $"'{input.Path}' cannot have a value of its own. Set its fields, such as {input.Path}:{example}.");

        foreach (var field in input.GetChildren()) _values[field.Path] = SettingsInput.ReadField(configuration, field);
    }

    private void CollectNamed(IConfigurationSection names, Type type)
    {
        foreach (var named in names.GetChildren())
        {
            // In a HOCON file, a dot in a name begins another level.
            if (named.Value is null) throw Wrong(named, $"'{named.Path}' has no value, but settings below it. Put names with dots into quotes.");
            if (CollectValue(named, type) is < 1) throw Wrong(named, $"'{named.Path}' cannot be '{named.Value}'. Use 1 or more.");
        }
    }

    /// <summary>Reads a list. A single value counts as a list of one.</summary>
    private void CollectList(IConfigurationSection list)
    {
        var items = list.GetChildren().ToList();
        foreach (var item in items)
            _values[item.Path] = item.Value is { Length: > 0 } value ? value : throw Wrong(item, $"'{item.Path}' has no value. Set it, or remove it from the list.");

        // An empty list has the value "".
        if (list.Value is not { Length: > 0 } only) return;

        if (items.Count > 0) throw Wrong(list, $"'{list.Path}' is set as one value and as a list. Set it in one way.");
        if (only.Contains(',')) throw Wrong(list, $"'{list.Path}' has a comma. Write a list as {list.Path}:0, {list.Path}:1 and so on; in variables with __ for each colon.");
        _values[$"{list.Path}:0"] = only;
    }

    private object? CollectValue(IConfigurationSection setting, Type type)
    {
        if (setting.GetChildren().Any()) throw Wrong(setting, $"'{setting.Path}' takes one value, and cannot have settings below it.");

        // In JSON, null means "not set".
        if (setting.Value is not { } value) return null;

        if (type == typeof(TimeSpan))
        {
            if (!Duration.TryParse(value, out var duration) && !RetentionSettings.TryReadDays(setting.Path, value, out duration))
                throw Wrong(setting, $"'{setting.Path}' cannot be '{value}'. {Duration.Advice}");
            _values[setting.Path] = duration.ToString("c", CultureInfo.InvariantCulture);
            return duration;
        }

        try
        {
            _values[setting.Path] = value;
            return TypeDescriptor.GetConverter(type).ConvertFromInvariantString(value);
        }
        catch (Exception wrong) when (wrong is ArgumentException or FormatException or NotSupportedException)
        {
            var wanted = type.IsEnum ? string.Join(" or ", Enum.GetNames(type).Select(name => name.ToLowerInvariant()))
                : type == typeof(bool) ? "true or false" : type == typeof(Uri) ? "an address" : type == typeof(double) ? "a number" : "a whole number";
            throw Wrong(setting, $"'{setting.Path}' must be {wanted}, not '{value}'.");
        }
    }

    private void Check(IConfigurationSection setting, object value, PropertyInfo property)
    {
        if (value is < 0 or < 0L or < 0.0 || (value is TimeSpan duration && duration < TimeSpan.Zero && duration != Timeout.InfiniteTimeSpan)) throw Wrong(setting, $"'{setting.Path}' cannot be negative.");
        if (property.GetCustomAttributes<ValidationAttribute>().FirstOrDefault(rule => !rule.IsValid(value)) is { } broken)
            throw Wrong(setting, $"'{setting.Path}' cannot be '{setting.Value}'. {broken.FormatErrorMessage(property.Name)}");
    }

    private AgentNetException Wrong(IConfigurationSection setting, string problem) =>
        new("invalid-setting", $"{SettingPlace.Find(configuration, setting.Path)}{problem}");

    private static bool IsList(Type type) => type == typeof(string[]) || type == typeof(IList<string>);

    private static bool Same(string name, string other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
