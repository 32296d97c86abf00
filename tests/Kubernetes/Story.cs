using System.Diagnostics;
using System.Text.Json.Nodes;
using Support;

namespace KubernetesTests;

/// <summary>Types the commands of the manual, and checks what it promises. Each check builds on those before it.</summary>
internal abstract class Story(Terminal terminal)
{
    protected const int Replicas = 3;
    protected const string Kubectl = "kubectl -n agentnet";

    /// <summary>The part of k8s/README.md that is about the user's own program begins here.</summary>
    protected const string ProgramHeading = "\n## An Ingress";

    private const int LogLinesToShow = 15;

    protected static IReadOnlyList<Pod> Nodes => Machine.PodsOf("agentnet");

    protected Terminal Terminal => terminal;

    protected Tally Tally { get; } = new();

    /// <summary>Returns the exit code.</summary>
    public async Task<int> RunAsync()
    {
        try
        {
            await CheckAsync("Kubernetes starts", () => Task.WhenAll(Machine.StartAsync(), terminal.StartAsync()));
            await PlayAsync();
            await CheckAsync("all commands of the page were typed", () => Task.Run(() => Expect(terminal.HasTypedAll, "it has more")));
        }
        catch (CheckFailedException)
        {
            foreach (var pod in Machine.Pods.Where(pod => !pod.IsDeleted))
                Console.WriteLine($"--- {pod}\n{string.Join('\n', pod.Log.Split('\n').TakeLast(LogLinesToShow))}");
        }

        foreach (var pod in Machine.Pods) await File.WriteAllTextAsync($"{Machine.Folder}/log/{pod.Name}.log", pod.Log);
        return Tally.End();
    }

    protected static string ReadPage(string path) => File.ReadAllText($"{Machine.Folder}/../{path}");

    protected static string DescribePods() => $"the pods are {string.Join(", ", Machine.Pods.Where(pod => !pod.IsDeleted))}";

    protected static Task WaitForNodesAsync() => Wait.UntilAsync(() => Nodes is { Count: Replicas } nodes && nodes.All(pod => pod.IsReady), DescribePods);

    protected static string Endpoint(Pod pod) => pod.UrlOf("https", "https").Authority;

    protected static void Expect(bool isRight, string otherwise)
    {
        if (!isRight) throw new CheckFailedException(otherwise);
    }

    protected abstract Task PlayAsync();

    /// <summary>Sends a request as a program in the cluster does, if the service chooses this pod.</summary>
    protected Task<string> RequestAsync(Pod pod, string path, string? json = null) => terminal.TypeAsync(
        $"curl -sS --fail-with-body --cacert $AGENTNET_CA -H \"Authorization: Bearer $AGENTNET_KEY\" --connect-to '::{Endpoint(pod)}' "
        + $"'https://agentnet.agentnet.svc{path}'{(json is null ? "" : $" -H 'Content-Type: application/json' -d '{json}'")}");

    protected async Task<List<JsonNode>> FindMembersAsync(Pod pod) =>
        [.. JsonNode.Parse(await RequestAsync(pod, "/v1/cluster"))!["members"]!.AsArray().OfType<JsonNode>()];

    protected async Task CheckAsync(string name, Func<Task> check)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            await check();
            Tally.Report(isPassed: true, $"{name}  {clock.Elapsed.TotalSeconds:0} s");
        }
        catch (Exception failure)
        {
            Tally.Report(isPassed: false, $"{name}  {clock.Elapsed.TotalSeconds:0} s");
            Console.WriteLine($"        {(failure is CheckFailedException ? failure.Message : failure)}");
            throw new CheckFailedException(name);
        }
    }
}
