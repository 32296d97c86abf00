using System.Collections.Concurrent;
using System.Diagnostics;
using k8s;
using k8s.Models;

namespace KubernetesTests;

/// <summary>The Kubernetes and the database that the scripts in the folder `machine` have started around this process.</summary>
internal static class Machine
{
    public const string Namespace = "agentnet";
    public const string Address = "10.244.0.1";
    public const string AddressV6 = "fd00:244::1";
    public const string DatabaseHost = "db.example.com";

    // Without a version, the watch fails while no pod has ever existed.
    private const string WatchQuery = "watch=true&resourceVersion=0&timeoutSeconds=7200";

    private static readonly ConcurrentDictionary<string, Pod> Seen = [];
    private static Process? _kubelet;

    public static string Folder { get; } = Environment.CurrentDirectory;

    /// <summary>The authority of the API server and the database, which pods trust as they would a public one.</summary>
    public static string Authority => $"{Folder}/ca.crt";

    public static Kubernetes Api { get; } = new(KubernetesClientConfiguration.BuildConfigFromConfigFile($"{Folder}/kubeconfig"));

    /// <summary>All pods so far, the oldest first.</summary>
    public static IReadOnlyList<Pod> Pods => [.. Seen.Values.OrderBy(pod => pod.Description.CreationTimestamp())];

    public static IReadOnlyList<Pod> PodsOf(string program) => [.. Pods.Where(pod => !pod.IsDeleted && pod.Program == program)];

    public static async Task StartAsync()
    {
        var watch = Process.Start(
            new ProcessStartInfo("kubectl", ["get", "--raw", $"/api/v1/namespaces/{Namespace}/pods?{WatchQuery}"]) { RedirectStandardOutput = true })!;
        watch.OutputDataReceived += (_, line) => See(line.Data ?? throw new CheckFailedException("The watch of the pods has ended."));
        watch.BeginOutputReadLine();
        await StartKubeletAsync(Address, AddressV6);
    }

    /// <summary>Pods have both kinds of addresses. Their main one is of the same kind as the machine's first.</summary>
    public static async Task StartKubeletAsync(params string[] addresses)
    {
        _kubelet?.Kill();
        await (_kubelet?.WaitForExitAsync() ?? Task.CompletedTask);
        _kubelet = Shell.Start(
            $"{Folder}/log/kubelet.log", "kubelet", "--kubeconfig=kubeconfig", "--config=kubelet.yaml", $"--node-ip={string.Join(',', addresses)}");
        await Wait.UntilAsync(
            async () => (await Api.CoreV1.ListNodeAsync()).Items is [{ Status: var node }]
                && node.Addresses?[0].Address == addresses[0] && node.Conditions.Any(condition => condition is { Type: "Ready", Status: "True" }),
            () => "the kubelet is not ready");
    }

    /// <summary>Creates a user, and a database of the same name.</summary>
    public static Task CreateDatabaseAsync(string name, string password) =>
        RunSqlAsync($"CREATE USER {name} PASSWORD '{password}'", $"CREATE DATABASE {name} OWNER {name}");

    public static Task RunSqlAsync(params string[] statements) =>
        Shell.RunAsync(["psql", "-U", "postgres", "-v", "ON_ERROR_STOP=1", .. statements.SelectMany(statement => (string[])["-c", statement])]);

    private static void See(string line)
    {
        var change = KubernetesJson.Deserialize<Watcher<V1Pod>.WatchEvent>(line);
        var pod = Seen.GetOrAdd(change.Object.Uid(), new Pod(change.Object));
        pod.Description = change.Object;
        _ = pod.Log;
        pod.IsDeleted = change.Type == WatchEventType.Deleted;
    }
}
