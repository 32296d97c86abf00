using System.Text.RegularExpressions;
using AgentNet.Common;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Reads the forms in which operators and hosting companies print the address of a database: a .NET connection string, a URI such as
/// postgresql://user:password@host/database?sslmode=require, or the keywords of psql, such as "host=db dbname=shop".
/// </summary>
internal static partial class PostgresAddress
{
    // The names of PostgreSQL's client, JDBC and Prisma that Npgsql does not know. It accepts the others without their underscores.
    private static readonly Dictionary<string, string> Names = new()
    {
        ["dbname"] = "Database",
        ["user"] = "Username",
        ["connect_timeout"] = "Timeout",
        ["sslcert"] = "SSL Certificate",
        ["sslrootcert"] = "Root Certificate",
        ["gssencmode"] = "GSS Encryption Mode",
        ["target_session_attrs"] = "Target Session Attributes",
        ["currentSchema"] = "Search Path",
        ["schema"] = "Search Path",
    };

    // These tune other clients. Nodes have their own pools and keep-alives.
    private static readonly string[] Ignored =
    [
        "pgbouncer", "supa", "workaround", "pool", "connection_limit", "pool_timeout", "uselibpqcompat", "prepareThreshold", "fallback_application_name",
        "keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count", "tcp_user_timeout", "sslsni",
    ];

    /// <exception cref="ArgumentException">It is incomplete, or contains an unknown setting.</exception>
    public static NpgsqlConnectionStringBuilder Parse(string address)
    {
        address = address.Trim();
        var foreign = Scheme().IsMatch(address) ? ReadUri(address) : ReadKeywords(address);
        var settings = foreign is null ? new NpgsqlConnectionStringBuilder(address) : Translate(foreign, address.StartsWith("jdbc:", StringComparison.Ordinal));
        if (settings.RootCertificate == "system") UseSystemAuthorities(settings);

        // Poolers refuse or drop options, but the search path also reaches the server through them.
        if (SearchPathOption().Matches(settings.Options ?? "") is [.., var last])
        {
            settings.SearchPath ??= Unescape(last.Groups["Path"].Value);
            settings.Options = SearchPathOption().Replace(settings.Options!, "").Trim() is { Length: > 0 } others ? others : null;
        }

        return settings;
    }

    private static List<(string Name, string Value)> ReadUri(string uri)
    {
        var parts = UriParts().Match(uri);
        if (!parts.Success)
        {
            throw new ArgumentException(
                "Write it as postgresql://USER:PASSWORD@HOST/DATABASE. In the password, write @ as %40, / as %2F, ? as %3F and % as %25.");
        }

        var fixedParts = from name in (string[])["Host", "Port", "Username", "Password", "Database"]
                         where parts.Groups[name].Length > 0
                         select (Name: name, parts.Groups[name].Value);
        var query = from setting in parts.Groups["Settings"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries)
                    let pair = setting.Split('=', 2)
                    select (Name: pair[0], Value: pair.ElementAtOrDefault(1) ?? "");
        return [.. fixedParts.Concat(query).Select(setting => (Uri.UnescapeDataString(setting.Name), Uri.UnescapeDataString(setting.Value)))];
    }

    /// <summary>Returns null for a .NET connection string, which separates its settings by semicolons.</summary>
    private static List<(string Name, string Value)>? ReadKeywords(string address)
    {
        var parts = Keywords().Match(address);
        var settings = parts.Groups["Name"].Captures
            .Zip(parts.Groups["Value"].Captures, (name, value) => (Name: name.Value, Value: Unescape(value.Value))).ToList();
        var hasHost = settings.Exists(setting => setting.Name == "host");
        return hasHost && !settings.Exists(setting => setting.Name != "password" && setting.Value.Contains(';')) ? settings : null;
    }

    private static NpgsqlConnectionStringBuilder Translate(List<(string Name, string Value)> foreign, bool isJdbc)
    {
        var settings = new NpgsqlConnectionStringBuilder();
        foreach (var (name, value) in foreign.Where(setting => !Ignored.Contains(setting.Name)))
        {
            if (name == "sslmode" || (name == "ssl" && !settings.Keys.Contains("SSL Mode"))) settings["SSL Mode"] = TranslateSslMode(value, isJdbc);
            else if (name != "ssl") settings[Names.GetValueOrDefault(name, name.Replace("_", ""))] = value;
        }

        // Npgsql accepts this only if there are several servers to choose from.
        if (settings.Host?.Contains(',') == false) settings.TargetSessionAttributes = null;
        return settings;
    }

    private static string TranslateSslMode(string mode, bool isJdbc) => mode switch
    {
        "true" when isJdbc => nameof(SslMode.VerifyFull),
        "true" or "1" or "no-verify" => nameof(SslMode.Require),
        "false" or "0" => nameof(SslMode.Disable),
        _ => mode.Replace("-", ""),
    };

    // As in PostgreSQL's client: a public authority certifies anyone, so only the name of the host proves anything.
    private static void UseSystemAuthorities(NpgsqlConnectionStringBuilder settings)
    {
        if (settings.Keys.Contains("SSL Mode") && settings.SslMode != SslMode.VerifyFull)
            throw new ArgumentException("sslrootcert=system needs sslmode=verify-full.");

        settings.RootCertificate = null;
        settings.SslMode = SslMode.VerifyFull;
    }

    private static string Unescape(string value) => Regex.Replace(value, @"\\(.)", "$1");

    // SQLAlchemy names its driver after a plus.
    [GeneratedRegex(@"^(jdbc:)?postgres(ql)?(\+\w+)?://")]
    private static partial Regex Scheme();

    // Several hosts keep their ports, since Npgsql reads them in the same form.
    [GeneratedRegex(
        @"^[\w:+]+://((?<Username>[^:@/?]*)(:(?<Password>[^@/?]*))?@)?"
        + @"((?<Host>[^:,@/?\[\]]*)(:(?<Port>\d+))?|\[(?<Host>[^\]]+)\](:(?<Port>\d+))?|(?<Host>[^@/?]*,[^@/?]*))"
        + @"(/(?<Database>[^/?]*))?(\?(?<Settings>.*))?$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex UriParts();

    [GeneratedRegex(@"^((?<Name>[a-z_]+)\s*=\s*('(?<Value>(\\.|[^'\\])*)'|(?<Value>(?!['""])(\\.|[^\s\\])+))(\s+|$)){2,}$", RegexOptions.ExplicitCapture)]
    private static partial Regex Keywords();

    [GeneratedRegex(@"(^|\s+)(-c\s*|--)search[_-]path=(?<Path>(\\.|[^\s\\])+)", RegexOptions.ExplicitCapture)]
    private static partial Regex SearchPathOption();
}
