using System.Globalization;
using System.Text.RegularExpressions;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Passes the setting Gpus to an engine. It is written as for `docker run --gpus`: "all", a number, or "device=0,1".</summary>
internal static partial class ContainerGpus
{
    private const string All = "all";
    private const string DevicePrefix = "device=";

    private static readonly System.Version FirstPodman = new(5, 4);

    public static bool IsValid(string gpus) => Form().IsMatch(gpus);

    public static void Add(HostConfig host, string gpus, VersionResponse engine)
    {
        string[] devices = gpus.StartsWith(DevicePrefix, StringComparison.Ordinal) ? gpus[DevicePrefix.Length..].Split(',') : [];
        var count = gpus == All ? -1 : devices.Length > 0 ? 0 : int.Parse(gpus, CultureInfo.InvariantCulture);
        if (engine.Components?.Any(part => part.Name.StartsWith("Podman", StringComparison.Ordinal)) != true)
        {
            host.DeviceRequests = [new DeviceRequest { Count = count, DeviceIDs = devices, Capabilities = [["gpu"]] }];
            return;
        }

        // Podman ignores Docker's request without an error. It takes the names of the Container Device Interface.
        if (!System.Version.TryParse(engine.Version.Split('-')[0], out var version) || version < FirstPodman)
            throw new AgentNetException(
                "container-failed", $"Podman {engine.Version} passes no GPUs through its API. Update it to {FirstPodman}, or use Docker");

        var names = gpus == All ? [All] : devices.Length > 0 ? devices : Enumerable.Range(0, count).Select(index => $"{index}");
        host.DeviceRequests = [new DeviceRequest { Driver = "cdi", DeviceIDs = [.. names.Select(name => $"nvidia.com/gpu={name}")] }];
    }

    [GeneratedRegex(@"^(all|[1-9][0-9]?|device=[A-Za-z0-9:-]+(,[A-Za-z0-9:-]+)*)\z")]
    private static partial Regex Form();
}
