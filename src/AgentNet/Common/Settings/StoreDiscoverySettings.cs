using System.Net;
using System.Security.Cryptography;

namespace AgentNet.Common.Settings;

/// <summary>Completes the options of AgentNet:Discovery=store with what differs between instances that have the same settings.</summary>
internal static class StoreDiscoverySettings
{
    private const string AppServiceAddress = "WEBSITE_PRIVATE_IP";
    private const string AppServicePorts = "WEBSITE_PRIVATE_PORTS";

    public static void Complete(AgentNetOptions options, IConfiguration configuration)
    {
        if (options.Database is null || options.IsReplicated)
        {
            throw new AgentNetException(
                "invalid-setting", "AgentNet:Discovery=store needs a PostgreSQL database that all nodes share. Set AgentNet:Database, or leave Discovery out.");
        }

        // Without vowels, the end spells no word.
        var name = IsSet(nameof(options.Name)) ? options.Name : Environment.MachineName.ToLowerInvariant();
        options.Name = $"{name}-{RandomNumberGenerator.GetString("bcdfghjklmnpqrstvwxz2456789", 5)}";
        if (IsSet(nameof(options.Host))) return;

        if (Find(AppServiceAddress) is { } address) UseAppService(options, address, Find(AppServicePorts));
        else options.FindsHost = true;

        bool IsSet(string setting) => !string.IsNullOrEmpty(configuration[$"{AgentNetOptions.Section}:{setting}"]);
        string? Find(string variable) => (configuration[variable] ?? Environment.GetEnvironmentVariable(variable)) is { Length: > 0 } value ? value : null;
    }

    private static void UseAppService(AgentNetOptions options, string address, string? ports)
    {
        if (!IPAddress.TryParse(address, out _))
            throw new AgentNetException("invalid-setting", $"{AppServiceAddress} is '{address}', which is not an IP address. Set AgentNet:Host.");

        // App Service forwards this address to the instance, which cannot listen at it.
        options.Host = address;
        options.ListensOnAllAddresses = true;
        if (options.Port != 0) return;

        options.Port = ushort.TryParse(ports?.Split(',')[0], out var port) && port > 0
            ? port
            : throw new AgentNetException(
                "invalid-setting",
                $"{AppServicePorts} names no port at which other instances reach this one. Set vnetPrivatePortsCount=1 in the configuration of the app.");
    }
}
