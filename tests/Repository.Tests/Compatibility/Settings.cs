using AgentNet.Tasks;
using AgentNet.Dashboard;
using AgentNet.Gateway;
using AgentNet.ReadyAgents;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>Settings of all sections, found by the classes that name theirs.</summary>
internal static class Settings
{
    public static IEnumerable<string> List() =>
        from package in new[] { typeof(AgentNetOptions), typeof(GatewayOptions), typeof(DashboardOptions), typeof(ReadyAgentsOptions), typeof(AIAgentOptions) }
        from options in package.Assembly.GetExportedTypes()
        let section = options.GetField("Section")?.GetRawConstantValue()
        where section is not null
        from line in Describe(options, $"{section}")
        select line;

    private static IEnumerable<string> Describe(Type options, string path) => options.GetProperties().SelectMany(property =>
    {
        var (key, type) = ($"{path}:{property.Name}", Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType);
        if ((type.Assembly == options.Assembly || type.Assembly == typeof(TaskOptions).Assembly) && type.IsClass) return Describe(type, key);
        if (type.IsEnum) return Enum.GetNames(type).Select(value => $"{key}={value}");
        if (type == typeof(string)) return [key];
        if (type == typeof(string[]) || type == typeof(IList<string>)) return [key, $"{key}:0"];
        return [key, $"{key} requires {(type.IsGenericType ? "names" : type.Name)}"];
    });
}
