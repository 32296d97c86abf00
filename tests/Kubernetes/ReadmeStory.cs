using System.Diagnostics;
using System.Text.Json.Nodes;
using k8s;

namespace KubernetesTests;

/// <summary>Follows k8s/README.md with the image of `agentnet`.</summary>
internal sealed class ReadmeStory(Image image) : Story(new Terminal(ReadPage("k8s/README.md").Split(ProgramHeading)[0], image))
{
    private const string Calculation = """{"capability":"calculate","input":{"expression":"6*7"}}""";
    private const string RoleBindingAdvice = "a Role and a RoleBinding";

    // The time until all machines of a busy cluster know that a pod is stopping, and no longer send it new connections.
    private static readonly TimeSpan TimeToForgetPod = TimeSpan.FromSeconds(8);

    private readonly Image _image = image;

    protected override async Task PlayAsync()
    {
        await Machine.CreateDatabaseAsync("agentnet", "SECRET");
        await TryItOutAsync();
        await DeployAsync();
        await AddOperatorsAsync();
    }

    private async Task TryItOutAsync()
    {
        await CheckAsync("local: the pod becomes ready, with the image that is published", async () =>
        {
            Expect(_image.Base.StartsWith("mcr.microsoft.com/dotnet/aspnet:", StringComparison.Ordinal), $"the image is based on {_image.Base}");
            Expect(_image.User == "", $"the image has the user '{_image.User}' instead of that of the base image");
            await Terminal.TypeAsync("""
                install -d -m 777 volume
                kubectl apply -f - <<END
                apiVersion: v1
                kind: PersistentVolume
                metadata: { name: local }
                spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: $PWD/volume } }
                END
                """);
            await Terminal.TypeNextAsync("overlays/local");
        });
        await CheckAsync("local: it answers without a key, and runs code in a process of its own", async () =>
        {
            ExpectAnswer(await Terminal.TypeNextAsync("agentnet ask"));
            ExpectAnswer(await Terminal.TypeAsync("agentnet ask run-code code='return 6*7' --url http://localhost:8080"));
        });
        await CheckAsync("local: Prometheus reads its metrics where the annotations say", async () =>
        {
            var pod = Nodes.Single();
            var annotations = pod.Description.Metadata.Annotations;
            using var http = new HttpClient();
            var metrics = await http.GetStringAsync(pod.UrlOf("http", annotations["prometheus.io/port"], annotations["prometheus.io/path"]));
            Expect(metrics.Contains("agentnet_members"), metrics);
        });
    }

    private async Task DeployAsync()
    {
        await CheckAsync("production: three pods replace that of local, which ends in time", async () =>
        {
            var local = Nodes.Single();
            await Terminal.TypeNextAsync("overlays/production");
            await WaitForNodesAsync();
            Expect(local is { IsDeleted: true, ExitCode: 0 }, $"{local}");
        });
        await CheckAsync("production: they are one network, and each answers with the key", async () =>
        {
            var members = await Terminal.TypeNextAsync("agentnet cluster");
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
            var answer = await Terminal.TypeAsync("AGENTNET_KEY= agentnet ask calculate expression=6*7 || echo \"exit code $?\"");
            Expect(answer.Contains("exit code 4"), answer);
        });
        await CheckAsync("production: without the RoleBinding, the log of a running node says so", async () =>
        {
            await Terminal.TypeAsync($"{Kubectl} delete rolebinding agentnet");
            await Wait.UntilAsync(() => Nodes.Any(pod => pod.Log.Contains(RoleBindingAdvice)), () => "no node has logged it");
        });
        await CheckAsync("production: pods that are deleted answer until services have forgotten them", async () =>
        {
            var pod = Nodes[0];
            var clock = Stopwatch.StartNew();
            await Terminal.TypeAsync($"{Kubectl} scale deployment agentnet --replicas=0");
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
            await Terminal.TypeNextAsync("cloudnative-pg");
            await Terminal.TypeAsync("kubectl apply --dry-run=server -k k8s/overlays/program");
            await Terminal.TypeAsync("kubectl apply -k k8s/overlays/own-database");
            await Operators.CreateDatabaseAsync();
        });
        await CheckAsync("own-database: without the RoleBinding, the log of a new node says so", async () =>
        {
            await Machine.StartKubeletAsync(Machine.AddressV6, Machine.Address);
            await Terminal.TypeAsync($"{Kubectl} set env deployment/agentnet KUBERNETES_SERVICE_HOST={Machine.AddressV6} KUBERNETES_SERVICE_PORT=6443");
            await Terminal.TypeAsync($"{Kubectl} delete rolebinding agentnet; {Kubectl} scale deployment agentnet --replicas={Replicas}");
            await Wait.UntilAsync(() => Nodes.Any(pod => pod.Log.Contains(RoleBindingAdvice)), () => "no node has logged it");
            Expect(!Nodes.Any(pod => pod.IsReady), "a pod is ready before it is a member");
        });
        await CheckAsync("own-database: the network forms with IPv6, although most pods are of a program that keeps crashing", async () =>
        {
            // One of these programs exits at once. The other never opens its port, like a node that waits for its database.
            await (_image with { EntryPoint = ["false"] }).AddAsAsync("crashes:1");
            await (_image with { EntryPoint = ["sleep", "infinity"] }).AddAsAsync("hangs:1");
            foreach (var program in (string[])["crashes", "hangs"])
            {
                await Terminal.TypeAsync(
                    $"kubectl kustomize k8s/overlays/on-demand | sed 's,registry.example.com/reports:.*,{program}:1,; s/reports/{program}/; s/250m/1m/' "
                    + $"| kubectl apply -f - && {Kubectl} scale deployment {program} --replicas={Replicas}");
            }

            await Wait.UntilAsync(
                () => Machine.PodsOf("crashes").Count(pod => pod.ExitCode is not null) == Replicas && Machine.PodsOf("hangs").Count == Replicas, DescribePods);
            await Terminal.TypeAsync($"{Kubectl} apply -f k8s/overlays/production/rbac.yaml");
            await WaitForNodesAsync();
            Expect(Nodes.All(pod => pod.Address.Contains(':')), "the pods have no IPv6");
            await ExpectOneNetworkAsync();
        });
        await CheckAsync("own-database: the database can be backed up", () => Terminal.TypeNextAsync("agentnet backup"));
        var old = Nodes;
        await CheckAsync("on-demand: a changed setting replaces a pod, which ends in time, and the network continues", async () =>
        {
            await Terminal.TypeNextAsync("overlays/on-demand");
            await Wait.UntilAsync(() => old.Any(pod => pod.IsDeleted), DescribePods);
            Expect(old.Where(pod => pod.IsDeleted).All(pod => pod.ExitCode == 0), string.Join(", ", old));
            ExpectAnswer(await RequestAsync(Nodes.Except(old).First(pod => pod.IsReady), "/v1/tasks?wait=60", Calculation));
        });
        await CheckAsync(
            "on-demand: KEDA reads the load with the secrets that the manifest names", () => ReadLoadAsync(Nodes.Except(old).First(pod => pod.IsReady)));
        await CheckAsync("worker: its pod starts", async () =>
        {
            await (_image with { EntryPoint = ["sleep", "infinity"] }).AddAsAsync("registry.example.com/countdown:1.0.0");
            await Terminal.TypeNextAsync("overlays/worker");
            await Wait.UntilAsync(() => Machine.PodsOf("countdown") is [{ IsReady: true }], DescribePods);
        });
    }

    private async Task ReadLoadAsync(Pod node)
    {
        var trigger = JsonNode.Parse(await Terminal.TypeAsync($"{Kubectl} get scaledobject reports -o json"))!["spec"]!["triggers"]![0]!;
        var authentication = JsonNode.Parse(await Terminal.TypeAsync($"{Kubectl} get triggerauthentication {trigger["authenticationRef"]!["name"]} -o json"))!;
        foreach (var secret in authentication["spec"]!["secretTargetRef"]!.AsArray())
        {
            var values = (await Machine.Api.CoreV1.ReadNamespacedSecretAsync($"{secret!["name"]}", Machine.Namespace)).Data;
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

    private async Task ExpectOneNetworkAsync()
    {
        foreach (var pod in Nodes)
        {
            var members = (await FindMembersAsync(pod)).Select(member => $"{member["name"]}").Order().ToList();
            Expect(members.SequenceEqual(Nodes.Select(node => node.Name).Order()), $"{pod.Name} knows the members {string.Join(", ", members)}");
            ExpectAnswer(await RequestAsync(pod, "/v1/tasks?wait=60", Calculation));
        }
    }

    private static async Task<bool> AnswersAsync(Pod pod) =>
        (await Shell.TryAsync("curl", "-sfk", $"{pod.UrlOf("https", "https", "/health/live")}")).ExitCode == 0;

    private static void ExpectAnswer(string answer) => Expect(answer.Contains("\"42\"") || answer.Contains(":42") || answer.Trim() == "42", answer);
}
