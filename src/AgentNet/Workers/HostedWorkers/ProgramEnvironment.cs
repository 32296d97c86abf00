using System.Text.RegularExpressions;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>The environment variables of a worker's program.</summary>
internal static class ProgramEnvironment
{
    /// <summary>When its output is a pipe, Python holds it back until 8 KB have collected, and on Windows it fails at the first Chinese character.</summary>
    public static IReadOnlyDictionary<string, string> Defaults { get; } = new Dictionary<string, string>
    {
        ["PYTHONUNBUFFERED"] = "1",
        ["PYTHONIOENCODING"] = "utf-8",
    };

    /// <summary>Turns the variables of this node into those of a command.</summary>
    /// <param name="own">The variables of the worker, which replace those of the node.</param>
    /// <param name="password">The password of the node's database, if it has one.</param>
    public static void Prepare(IDictionary<string, string?> variables, IEnumerable<KeyValuePair<string, string>> own, string? password = null)
    {
        // The settings of the node contain keys and passwords. In variables, their names have two underscores or a colon.
        var hidden = variables.Where(variable => variable.Key.Contains("__") || variable.Key.Contains(':') || Reveals(variable.Value, password));
        foreach (var (name, _) in hidden.ToList()) variables.Remove(name);
        foreach (var (name, value) in Defaults.Concat(own)) variables[name] = value;
        BypassProxy(variables);
    }

    /// <summary>Whether a value is the password, or an address with it. A plain search would also find a short password in paths.</summary>
    private static bool Reveals(string? value, string? password) => value is not null && !string.IsNullOrEmpty(password) && (
        value == password
        || Uri.UnescapeDataString(value).Contains($":{password}@", StringComparison.Ordinal)
        || Regex.IsMatch(value, $@"(?i:password|pwd)\s*=\s*['""]?{Regex.Escape(password)}"));

    /// <summary>Python and curl send even requests for localhost to a proxy, which cannot reach the node, and would see the worker's key.</summary>
    private static void BypassProxy(IDictionary<string, string?> variables)
    {
        var hasProxy = variables.Keys.Any(name => name.ToLowerInvariant() is "http_proxy" or "https_proxy" or "all_proxy");
        if (!hasProxy || !Uri.TryCreate(Find("AGENTNET_URL"), UriKind.Absolute, out var node)) return;

        var direct = Find("no_proxy") ?? Find("NO_PROXY");
        if (direct == "*") return;

        // Programs differ in which spelling they read.
        variables["no_proxy"] = direct is null ? node.IdnHost : $"{direct},{node.IdnHost}";
        variables["NO_PROXY"] = variables["no_proxy"];

        string? Find(string name) => variables.TryGetValue(name, out var value) && value is not "" ? value : null;
    }
}
