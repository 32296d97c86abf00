using System.Diagnostics;
using System.Text.Json.Nodes;
using Support;
using k8s;

namespace KubernetesTests;

/// <summary>Follows k8s/README.md from top to bottom, and checks what it promises. Each check builds on those before it.</summary>
internal sealed class Checks(Image image)
{
    private const int Replicas = 3;
    private const int LogLinesToShow = 15;
    private const string Kubectl = "kubectl -n agentnet";
    private const string Calculation = """{"capability":"calculate","input":{"expression":"6*7"}}""";
    private const string RoleBindingAdvice = "a Role and a RoleBinding";

    // The time until all machines of a busy cluster know that a pod is stopping, and no longer send it new connections.
    private static readonly TimeSpan TimeToForgetPod = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan TimeToLog = TimeSpan.FromSeconds(10);

    private readonly Tally _tally = new();
    private Kubernetes _api = null!;
    private Kubelet? _kubelet;
    private Terminal _terminal = null!;

    private Kubelet Kubelet => _kubelet!;

    private IReadOnlyList<Pod> Nodes => Kubelet.PodsOf("agentnet");

    /// <summary>Returns the exit code.</summary>
    public async Task<int> RunAsync()
    {
        try
        {
            await CheckAsync("the API server starts", StartAsync);
            await TryItOutAsync();
            await DeployAsync();
            await AddOperatorsAsync();
        }
        catch (CheckFailedException)
        {
            foreach (var pod in _kubelet?.Pods ?? []) Console.WriteLine($"--- {pod}\n{string.Join('\n', pod.Log.Split('\n').TakeLast(LogLinesToShow))}");
        }

        return _tally.End();
    }

    private async Task StartAsync()
    {
        var postgres = Postgres.StartAsync();
        _api = await ControlPlane.StartAsync();
        _kubelet = new Kubelet(_api);
        _terminal = new Terminal(_api, Kubelet, image);
        await Task.WhenAll(postgres, Kubelet.StartAsync(), _terminal.StartAsync());
        await Postgres.CreateDatabaseAsync("agentnet", "SECRET");
    }

    private async Task TryItOutAsync()
    {
        await CheckAsync("local: the pod becomes ready, with the image that is published", async () =>
        {
            Expect(image.Base.StartsWith("mcr.microsoft.com/dotnet/aspnet:", StringComparison.Ordinal), $"the image is based on {image.Base}");
            Expect(image.User == "", $"the image has the user '{image.User}' instead of that of the base image");
            await _terminal.TypeNextAsync("overlays/local");
        });
        await CheckAsync("local: it answers without a key, and runs code in a process of its own", async () =>
        {
            ExpectAnswer(await _terminal.TypeNextAsync("agentnet ask"));
            ExpectAnswer(await _terminal.TypeAsync("agentnet ask run-code code='return 6*7' --url http://localhost:8080"));
        });
        await CheckAsync("local: Prometheus reads its metrics where the annotations say", async () =>
        {
            var pod = Nodes.Single();
            var annotations = pod.Description.Metadata.Annotations;
            using var http = new HttpClient();
            var metrics = await http.GetStringAsync(pod.UrlOf("http", pod.PortOf(annotations["prometheus.io/port"]), annotations["prometheus.io/path"]));
            Expect(metrics.Contains("agentnet_members"), metrics);
        });
    }

    private async Task DeployAsync()
    {
        await CheckAsync("production: three pods replace that of local, which ends in time", async () =>
        {
            var local = Nodes.Single();
            await _terminal.TypeNextAsync("overlays/production");
            await WaitForNodesAsync();
            Expect(local is { HasEnded: true, ExitCodes: [.., 0] }, $"{local}");
        });
        await CheckAsync("production: they are one network, and each answers with the key", async () =>
        {
            var members = await _terminal.TypeNextAsync("agentnet cluster");
            Expect(Nodes.All(pod => members.Contains(pod.Name)), members);
            await ExpectOneNetworkAsync();
        });
        await CheckAsync("production: their logs are short", () =>
        {
            foreach (var pod in Nodes) Expect(pod.Log.Length < 100_000, $"{pod} has logged {pod.Log.Length} characters");
            return Task.CompletedTask;
        });
        await CheckAsync("production: HTTPS refuses without the key", async () =>
        {
            var answer = await _terminal.TypeAsync("AGENTNET_KEY= agentnet ask calculate expression=6*7 || echo \"exit code $?\"");
            Expect(answer.Contains("exit code 4"), answer);
        });
        await CheckAsync("production: without the RoleBinding, the log of a running node says so within 10 s", async () =>
        {
            await _terminal.TypeAsync($"{Kubectl} delete rolebinding agentnet");
            await Wait.UntilAsync(() => Nodes.Any(pod => pod.Log.Contains(RoleBindingAdvice)), () => "no node has logged it", TimeToLog);
        });
        await CheckAsync("production: pods that are deleted answer until services have forgotten them", async () =>
        {
            var pod = Nodes[0];
            var clock = Stopwatch.StartNew();
            await _terminal.TypeAsync($"{Kubectl} scale deployment agentnet --replicas=0");
            for (; clock.Elapsed < TimeToForgetPod; await Task.Delay(Wait.PollInterval))
                Expect(await AnswersAsync(pod) || clock.Elapsed > TimeToForgetPod, $"it refused a connection after {clock.Elapsed.TotalSeconds:0.0} s");
            await Wait.UntilAsync(() => Nodes.Count == 0, DescribePods);
        });
    }

    /// <summary>Starts the network again with all that the page adds, and under the worst conditions that it names.</summary>
    private async Task AddOperatorsAsync()
    {
        await CheckAsync("own-database: the API server accepts this overlay, and that for a program", async () =>
        {
            await _terminal.TypeNextAsync("cloudnative-pg");
            await _terminal.TypeAsync("kubectl apply --dry-run=server -k k8s/overlays/program");
            await _terminal.TypeAsync("kubectl apply -k k8s/overlays/own-database");
            await Operators.CreateDatabaseAsync();
        });
        await CheckAsync("own-database: without the RoleBinding, the log of a new node says so within 10 s", async () =>
        {
            Kubelet.UsesIPv6 = true;
            await _terminal.TypeAsync($"{Kubectl} delete rolebinding agentnet; {Kubectl} scale deployment agentnet --replicas={Replicas}");
            await Wait.UntilAsync(() => Nodes.Count(pod => pod.HasStarted) == Replicas, DescribePods);
            await Wait.UntilAsync(() => Nodes.Any(pod => pod.Log.Contains(RoleBindingAdvice)), () => "no node has logged it", TimeToLog);
            Expect(!Nodes.Any(pod => pod.IsReady), "a pod is ready before it is a member");
        });
        await CheckAsync("own-database: the network forms with IPv6, although most pods are of a program that keeps crashing", async () =>
        {
            // One of these programs exits at once. The other never opens its port, like a node that waits for its database.
            Kubelet.Images["crashes"] = image with { EntryPoint = ["false"] };
            Kubelet.Images["hangs"] = image with { EntryPoint = ["sh", "-c", "sleep infinity"] };
            foreach (var program in (string[])["crashes", "hangs"])
            {
                await _terminal.TypeAsync(
                    $"kubectl kustomize k8s/overlays/on-demand | sed 's,registry.example.com/reports:.*,{program},; s/reports/{program}/' | kubectl apply -f - "
                    + $"&& {Kubectl} scale deployment {program} --replicas={Replicas}");
            }

            await Wait.UntilAsync(
                () => Kubelet.PodsOf("crashes").Count(pod => pod.ExitCodes.Count > 0) == Replicas && Kubelet.PodsOf("hangs").Count == Replicas, DescribePods);
            await _terminal.TypeAsync($"{Kubectl} apply -f k8s/overlays/production/rbac.yaml");
            await WaitForNodesAsync();
            await ExpectOneNetworkAsync();
        });
        await CheckAsync("own-database: the database can be backed up", () => _terminal.TypeNextAsync("agentnet backup"));
        var old = Nodes;
        await CheckAsync("on-demand: a changed setting replaces a pod, which ends in time, and the network continues", async () =>
        {
            await _terminal.TypeNextAsync("overlays/on-demand");
            await Wait.UntilAsync(() => old.Any(pod => pod.HasEnded), DescribePods);
            Expect(old.Where(pod => pod.HasEnded).All(pod => pod.ExitCodes is [.., 0]), string.Join(", ", old));
            ExpectAnswer(await RequestAsync(Nodes.Except(old).First(pod => pod.IsReady), "/v1/tasks?wait=60", Calculation));
        });
        await CheckAsync(
            "on-demand: KEDA reads the load with the secrets that the manifest names", () => ReadLoadAsync(Nodes.Except(old).First(pod => pod.IsReady)));
        await CheckAsync("worker: the namespace admits its pod", async () =>
        {
            Kubelet.Images["registry.example.com/countdown:1.0.0"] = image with { EntryPoint = ["sh", "-c", "sleep infinity"] };
            await _terminal.TypeNextAsync("overlays/worker");
            await Wait.UntilAsync(() => Kubelet.PodsOf("countdown").Count == 1, DescribePods);
            Expect(_terminal.HasTypedAll, "the README has more commands");
        });
    }

    private async Task ReadLoadAsync(Pod node)
    {
        var trigger = JsonNode.Parse(await _terminal.TypeAsync($"{Kubectl} get scaledobject reports -o json"))!["spec"]!["triggers"]![0]!;
        var authentication = JsonNode.Parse(await _terminal.TypeAsync($"{Kubectl} get triggerauthentication {trigger["authenticationRef"]!["name"]} -o json"))!;
        foreach (var secret in authentication["spec"]!["secretTargetRef"]!.AsArray())
        {
            var values = (await _api.CoreV1.ReadNamespacedSecretAsync($"{secret!["name"]}", ControlPlane.Namespace)).Data;
            await File.WriteAllBytesAsync($"{Machine.Folder}/keda-{secret["parameter"]}", values[$"{secret["key"]}"]);
        }

        // The program "reports" has never run, so this asks for the load of the nodes' own.
        var url = new Uri($"{trigger["metadata"]!["url"]}".Replace("reports", "agentnet"));
        var answer = await Shell.RunScriptAsync($"""
            cd {Machine.Folder}
            curl -sS --cacert keda-ca --cert keda-cert --key keda-key -H "Authorization: Bearer $(cat keda-token)" \
              --connect-to '{url.Host}:{url.Port}:{Endpoint(node)}' '{url}'
            """);
        Expect(JsonNode.Parse(answer)![$"{trigger["metadata"]!["valueLocation"]}"] is JsonValue, answer);
    }

    private Task WaitForNodesAsync() => Wait.UntilAsync(() => Nodes.Count == Replicas && Nodes.All(pod => pod.IsReady), DescribePods);

    private async Task ExpectOneNetworkAsync()
    {
        foreach (var pod in Nodes)
        {
            var members = JsonNode.Parse(await RequestAsync(pod, "/v1/cluster"))!["members"]!.AsArray().Select(member => $"{member!["name"]}").Order().ToList();
            Expect(members.SequenceEqual(Nodes.Select(node => node.Name).Order()), $"{pod.Name} knows the members {string.Join(", ", members)}");
            ExpectAnswer(await RequestAsync(pod, "/v1/tasks?wait=60", Calculation));
        }
    }

    /// <summary>Sends a request as a program in the cluster does, if the service chooses this pod.</summary>
    private Task<string> RequestAsync(Pod pod, string path, string? json = null) => _terminal.TypeAsync(
        $"curl -sS --fail-with-body --cacert $AGENTNET_CA -H \"Authorization: Bearer $AGENTNET_KEY\" --connect-to '::{Endpoint(pod)}' "
        + $"'https://agentnet.agentnet.svc{path}'{(json is null ? "" : $" -H 'Content-Type: application/json' -d '{json}'")}");

    private static string Endpoint(Pod pod) => pod.UrlOf("https", pod.PortOf("https"), "").Authority;

    private static async Task<bool> AnswersAsync(Pod pod) =>
        (await Shell.TryAsync("curl", "-sfk", $"{pod.UrlOf("https", pod.PortOf("https"), "/health/live")}")).ExitCode == 0;

    private string DescribePods() => $"the pods are {string.Join(", ", Kubelet.Pods.Where(pod => !pod.HasEnded))}";

    private static void ExpectAnswer(string answer) => Expect(answer.Contains("\"42\"") || answer.Contains(":42") || answer.Trim() == "42", answer);

    private static void Expect(bool isRight, string otherwise)
    {
        if (!isRight) throw new CheckFailedException(otherwise);
    }

    private async Task CheckAsync(string name, Func<Task> check)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            await check();
            _tally.Report(isPassed: true, $"{name}  {clock.Elapsed.TotalSeconds:0} s");
        }
        catch (Exception failure)
        {
            _tally.Report(isPassed: false, $"{name}  {clock.Elapsed.TotalSeconds:0} s");
            Console.WriteLine($"        {(failure is CheckFailedException ? failure.Message : failure)}");
            throw new CheckFailedException(name);
        }
    }
}
