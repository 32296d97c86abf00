using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>Runs pg_dump and pg_restore, which are part of PostgreSQL's client.</summary>
internal static class PostgresTools
{
    // These variables would lead the tools to another database than the nodes use. Npgsql reads all others too.
    private static readonly string[] OnlyForTools = ["PGSERVICE", "PGHOSTADDR", "PGDATABASE"];
    private static readonly TimeSpan TimeToExit = TimeSpan.FromSeconds(1);

    /// <summary>Has one character for each byte, so that rows stay as they are, whatever the encoding of the database is.</summary>
    public static Encoding OutputEncoding => Encoding.Latin1;

    /// <summary>Runs pg_dump.</summary>
    /// <exception cref="IOException">The program failed. The message is its output.</exception>
    public static void Dump(string connectionString, params string[] arguments)
    {
        var settings = new NpgsqlConnectionStringBuilder(connectionString);
        if (FindUnsupported(settings) is { } name)
        {
            throw new AgentNetException(
                "invalid-setting",
                $"pg_dump does not support '{name}', which AgentNet:Database contains. "
                + "Set AgentNet__Database to a connection string without it, for this command only.");
        }

        var folder = Directory.CreateTempSubdirectory("agentnet-");
        try
        {
            var start = new ProcessStartInfo("pg_dump", arguments);
            foreach (var variable in OnlyForTools) start.Environment.Remove(variable);
            foreach (var (variable, value) in Translate(settings, FindAuthorities(settings, folder.FullName)))
            {
                if (value is not null) start.Environment[variable] = value;
            }

            Run(start, Discard);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Runs pg_restore, without a database.</summary>
    /// <exception cref="IOException">The program failed. The message is its output.</exception>
    public static void Restore(string[] arguments, Action<StreamReader> readOutput) => Run(new ProcessStartInfo("pg_restore", arguments), readOutput);

    public static void Discard(StreamReader output) => output.BaseStream.CopyTo(Stream.Null);

    /// <summary>Translates settings into the environment variables of PostgreSQL's client. Unlike arguments, these are hidden from other users of the machine.</summary>
    internal static Dictionary<string, string?> Translate(NpgsqlConnectionStringBuilder settings, string authorities)
    {
        var hosts = settings.Host!.Split(',').Select(host => SplitPort(host.Trim(), settings.Port)).ToList();
        return new Dictionary<string, string?>
        {
            ["PGHOST"] = string.Join(',', hosts.Select(host => host.Name)),
            ["PGPORT"] = string.Join(',', hosts.Select(host => host.Port)),
            ["PGDATABASE"] = settings.Database ?? settings.Username,
            ["PGUSER"] = settings.Username,
            ["PGPASSWORD"] = settings.Password,
            ["PGPASSFILE"] = settings.Passfile,
            ["PGOPTIONS"] = settings.Options,
            ["PGCONNECT_TIMEOUT"] = $"{settings.Timeout}",
            ["PGTARGETSESSIONATTRS"] = settings.TargetSessionAttributes is "prefer-primary" ? "primary" : settings.TargetSessionAttributes,
            ["PGSSLMODE"] = ToKebabCase(settings.SslMode),
            ["PGSSLNEGOTIATION"] = settings.SslNegotiation == SslNegotiation.Direct ? "direct" : null,
            ["PGSSLROOTCERT"] = authorities,
            ["PGSSLCERT"] = settings.SslCertificate,
            ["PGSSLKEY"] = settings.SslKey,
            ["PGGSSENCMODE"] = ToKebabCase(settings.GssEncryptionMode),
            ["PGKRBSRVNAME"] = settings.KerberosServiceName,
            ["PGCHANNELBINDING"] = ToKebabCase(settings.ChannelBinding),
            ["PGREQUIREAUTH"] = settings.RequireAuth?.ToLowerInvariant().Replace("scramsha256", "scram-sha-256").Replace(" ", ""),
        };
    }

    internal static string? FindUnsupported(NpgsqlConnectionStringBuilder settings) => true switch
    {
        _ when settings.SslPassword is not null => "SSL Password",
        _ when IsPkcs12(settings.SslCertificate) => "SSL Certificate",
        _ when IsPkcs12(settings.RootCertificate) => "Root Certificate",
        _ when settings.CheckCertificateRevocation => "Check Certificate Revocation",
        _ => null,
    };

    private static void Run(ProcessStartInfo start, Action<StreamReader> readOutput)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.StandardOutputEncoding = OutputEncoding;
        using var process = Start(start);
        var errors = process.StandardError.ReadToEndAsync();
        try
        {
            readOutput(process.StandardOutput);
            process.WaitForExit();
        }
        catch (PostgresException) when (process.WaitForExit(TimeToExit) && process.ExitCode != 0)
        {
            // The output has ended in the middle of a row. The program says why.
        }
        finally
        {
            process.Kill();
        }

        if (process.ExitCode != 0) throw new IOException(errors.GetAwaiter().GetResult().Trim());
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception missing)
        {
            throw new AgentNetException(
                "program-missing",
                $"{start.FileName} is not installed here. Install the client of PostgreSQL, in the version of the server or newer.",
                missing);
        }
    }

    private static bool IsPkcs12(string? file) => string.Equals(Path.GetExtension(file), ".pfx", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns a file with the authorities that .NET trusts. Before version 16, PostgreSQL's client does not read the certificate store of the machine.</summary>
    private static string FindAuthorities(NpgsqlConnectionStringBuilder settings, string folder)
    {
        var file = Path.Combine(folder, "root.crt");

        // This file does not exist, so that the tools do not verify more than the settings require.
        if (settings.SslMode is not (SslMode.VerifyCA or SslMode.VerifyFull)) return file;

        var ofUser = OperatingSystem.IsWindows()
            ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData), "postgresql", "root.crt")
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql", "root.crt");
        if ((settings.RootCertificate ?? Environment.GetEnvironmentVariable("PGSSLROOTCERT") ?? (File.Exists(ofUser) ? ofUser : null)) is { } known) return known;

        using var writer = new StreamWriter(file);
        foreach (var location in Enum.GetValues<StoreLocation>())
        {
            using var store = new X509Store(StoreName.Root, location, OpenFlags.ReadOnly);
            writer.WriteLine(store.Certificates.ExportCertificatePems());
        }

        return file;
    }

    private static (string Name, string Port) SplitPort(string host, int otherwise)
    {
        var colon = host.LastIndexOf(':');
        var hasPort = colon > 0 && !Path.IsPathRooted(host) && (host.IndexOf(':') == colon || host[colon - 1] == ']');
        return ((hasPort ? host[..colon] : host).Trim('[', ']'), hasPort ? host[(colon + 1)..] : $"{otherwise}");
    }

    private static string ToKebabCase(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");
}
