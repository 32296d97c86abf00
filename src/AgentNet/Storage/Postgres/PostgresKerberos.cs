using System.Runtime.InteropServices;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Npgsql first tries to encrypt a connection with Kerberos. Most container images lack its library, so .NET would print an error that looks like the
/// cause of any later trouble. A machine that has the library keeps Npgsql's default, since its connections may rely on that encryption.
/// </summary>
internal static class PostgresKerberos
{
    private static readonly bool IsInstalled = !OperatingSystem.IsLinux() || NativeLibrary.TryLoad("libgssapi_krb5.so.2", out _);

    public static void DisableIfMissing(NpgsqlConnectionStringBuilder settings) =>
        DisableIfMissing(settings, IsInstalled, Environment.GetEnvironmentVariable("PGGSSENCMODE"));

    /// <param name="variable">The mode of the environment, which Npgsql uses only if the connection string has none.</param>
    internal static void DisableIfMissing(NpgsqlConnectionStringBuilder settings, bool isInstalled, string? variable)
    {
        if (isInstalled || !string.IsNullOrEmpty(variable) || settings.Keys.Contains("GSS Encryption Mode")) return;

        settings.GssEncryptionMode = GssEncryptionMode.Disable;
    }
}
