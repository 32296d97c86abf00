using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace KubernetesTests;

/// <summary>A pod: it has its own address, and a process that sees only the folders, environment and user that the manifest defines.</summary>
internal sealed class Pod(Kubernetes api, V1Pod description, int number, bool usesIPv6)
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _deleted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public V1Pod Description => description;

    public int Number => number;

    public string Name => description.Name();

    public V1Container Container => description.Spec.Containers.Single();

    public string Address { get; private set; } = "";

    /// <summary>Whether its startup probe has succeeded.</summary>
    public bool HasStarted { get; private set; }

    public bool IsReady { get; private set; }

    public bool HasEnded { get; private set; }

    /// <summary>The exit code of each process of this pod that has ended.</summary>
    public IReadOnlyList<int> ExitCodes { get; private set; } = [];

    /// <summary>What `kubectl logs` would show.</summary>
    public string Log => File.Exists(LogFile) ? File.ReadAllText(LogFile) : "";

    private string LogFile => Path.Combine(Machine.Folder, $"{Name}.log");

    public Uri UrlOf(string scheme, int port, string path) => new UriBuilder(scheme, Address, port, path).Uri;

    public int PortOf(string name) => int.TryParse(name, out var port) ? port : Container.Ports.Single(declared => declared.Name == name).ContainerPort;

    public void Delete() => _deleted.TrySetResult();

    public override string ToString() => $"{Name} ({(IsReady ? "ready" : HasStarted ? "not ready" : "not started")}, exit codes [{string.Join(", ", ExitCodes)}])";

    /// <summary>Runs the container, and restarts it until the pod is deleted.</summary>
    public async Task RunAsync(IReadOnlyDictionary<string, Image> images)
    {
        try
        {
            var binding = new V1Binding { Metadata = new V1ObjectMeta { Name = Name }, Target = new V1ObjectReference { Kind = "Node", Name = Kubelet.NodeName } };
            await api.CoreV1.CreateNamespacedPodBindingAsync(binding, Name, description.Namespace());
            var addresses = await Machine.AddNetworkAsync(Name, number);
            Address = usesIPv6 ? addresses.V6 : addresses.V4;
            while (!_deleted.Task.IsCompleted)
            {
                using var process = await TryStartAsync(images);
                if (process is not null) await SuperviseAsync(process);
                await Task.WhenAny(_deleted.Task, Task.Delay(process is null ? TimeSpan.FromSeconds(1) : RestartDelay));
            }

            await api.CoreV1.DeleteNamespacedPodAsync(Name, description.Namespace(), gracePeriodSeconds: 0);
        }
        catch (HttpOperationException gone) when (gone.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // A pod that is deleted before it has a node disappears at once.
        }
        catch (Exception failure)
        {
            Console.WriteLine($"The kubelet cannot run {Name}: {failure}");
        }

        HasEnded = true;
    }

    private async Task<Process?> TryStartAsync(IReadOnlyDictionary<string, Image> images)
    {
        try
        {
            var image = images[Container.Image];
            var files = new PodFiles(api, description, Address);
            var rights = description.Spec.SecurityContext;
            return Shell.Start(LogFile,
            [
                "ip", "netns", "exec", Name, "unshare", "--mount", "--pid", "--fork", "--kill-child",
                "sh", Path.Combine(AppContext.BaseDirectory, "container.sh"), Path.Combine(Machine.Folder, Name), $"{rights.RunAsUser}", $"{rights.RunAsGroup}",
                $"{image.Folder}:{image.WorkingDirectory}", $"{Path.GetDirectoryName(Machine.Authority)}:/authority", .. await files.MountAsync(), "--",
                "env", "--ignore-environment", $"--chdir={image.WorkingDirectory}",

                // The variables of the base image, and those that Kubernetes adds.
                "PATH=/usr/bin:/bin", "HOME=/home/app", "APP_UID=1654", "ASPNETCORE_HTTP_PORTS=8080", "DOTNET_RUNNING_IN_CONTAINER=true", "SSL_CERT_FILE=/authority/ca.crt",
                $"KUBERNETES_SERVICE_HOST={(usesIPv6 ? Machine.AddressV6 : Machine.Address)}", $"KUBERNETES_SERVICE_PORT={ControlPlane.Port}",

                // No node is killed here, and the machine may be busy.
                "akka__cluster__failure-detector__acceptable-heartbeat-pause=10s",
                .. await files.ReadEnvironmentAsync(), .. image.EntryPoint, .. Container.Args ?? [],
            ]);
        }
        catch (Exception missing) when (missing is KeyNotFoundException or HttpOperationException { Response.StatusCode: HttpStatusCode.NotFound })
        {
            await File.AppendAllTextAsync(LogFile, $"Waiting for an image or a secret: {(missing as HttpOperationException)?.Response.Content ?? missing.Message}\n");
            return null;
        }
    }

    private async Task SuperviseAsync(Process process)
    {
        await ReportAsync(isRunning: true);
        for (; !process.HasExited && !_deleted.Task.IsCompleted; await Task.Delay(Wait.PollInterval))
        {
            if (IsReady) continue;

            var hasStarted = HasStarted || (await SucceedsAsync(Container.StartupProbe) && await SucceedsAsync(Container.LivenessProbe));
            var isReady = hasStarted && await SucceedsAsync(Container.ReadinessProbe);
            if (hasStarted == HasStarted && !isReady) continue;

            HasStarted = hasStarted;
            await ReportAsync(isRunning: true, isReady);
            IsReady = isReady;
        }

        IsReady = false;
        if (!process.HasExited) await StopAsync(process);
        HasStarted = false;
        ExitCodes = [.. ExitCodes, process.ExitCode];
        await ReportAsync(isRunning: false);
    }

    private async Task StopAsync(Process process)
    {
        var gracePeriod = Task.Delay(TimeSpan.FromSeconds(description.Spec.TerminationGracePeriodSeconds ?? 30));
        var exit = process.WaitForExitAsync();
        if (Container.Lifecycle?.PreStop is { } hook) await Task.WhenAny(exit, Task.Delay(TimeSpan.FromSeconds(hook.Sleep.Seconds)));

        // The process is `unshare`, and its only child is the program.
        if (!process.HasExited) await Shell.TryAsync("sh", "-c", $"kill $(cat /proc/{process.Id}/task/{process.Id}/children)");
        if (await Task.WhenAny(exit, gracePeriod) != exit) process.Kill();
        await exit;
    }

    private Task<V1Pod> ReportAsync(bool isRunning, bool isReady = false)
    {
        object state = isRunning ? new { running = new { } } : new { waiting = new { reason = "CrashLoopBackOff" } };
        var status = new
        {
            phase = "Running",
            podIP = Address,
            podIPs = new[] { new { ip = Address } },
            conditions = new[] { new { type = "Ready", status = $"{isReady}" } },
            containerStatuses = new[] { new { name = Container.Name, image = Container.Image, ready = isReady, started = HasStarted, restartCount = ExitCodes.Count, state } },
        };
        return api.CoreV1.PatchNamespacedPodStatusAsync(new V1Patch(new { status }, V1Patch.PatchType.MergePatch), Name, description.Namespace());
    }

    private async Task<bool> SucceedsAsync(V1Probe? probe)
    {
        if (probe is null) return true;

        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(probe.TimeoutSeconds ?? 1) };
        try
        {
            using var answer = await http.GetAsync(UrlOf("http", PortOf(probe.HttpGet.Port.Value), probe.HttpGet.Path));
            return answer.StatusCode is >= HttpStatusCode.OK and < HttpStatusCode.BadRequest;
        }
        catch (Exception silence) when (silence is HttpRequestException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
