using System.Text.Json.Nodes;
using static KubernetesTests.Customers;

namespace KubernetesTests;

/// <summary>Deploys a program as docs/deploy/production.md says, and takes it through what happens in a year, while it has customers.</summary>
internal sealed class ProgramStory(Image tool) : Story(new Terminal(ReadCommands(), tool))
{
    private const string Version = """{"capability":"version"}""";

    private readonly Image _shop = tool with { Folder = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory), EntryPoint = ["dotnet", "/app/Kubernetes.dll", "shop"] };

    protected override async Task PlayAsync()
    {
        using var customers = new Customers();
        await CheckAsync("three pods become ready", DeployAsync);
        await CheckAsync("a user signs in through the Ingress", async () =>
        {
            Shell.Start($"{Machine.Folder}/log/traefik.log", "traefik", "--providers.kubernetesingressnginx", "--entrypoints.https.address=:443");
            await Terminal.TypeAsync("""
                echo '{"apiVersion":"networking.k8s.io/v1","kind":"IngressClass","metadata":{"name":"nginx"},"spec":{"controller":"k8s.io/ingress-nginx"}}' | kubectl apply -f -
                """);
            await Terminal.TypeNextAsync("overlays/ingress");
            var key = (await Terminal.TypeAsync("echo $AGENTNET_KEY")).Trim();
            await Wait.UntilAsync(() => customers.TrySignInAsync(key), () => File.ReadAllText($"{Machine.Folder}/log/traefik.log"));
            await RequestAsync(Nodes[0], "/v1/tasks", """{"id":"waiting","capability":"order","input":"waiting"}""");
        });
        await CheckAsync("a pod with only Akka.Remote finds a node by DNS, and reaches an agent over TLS", VisitAsync);

        await UnderLoadAsync("a canary release", isPlanned: true, ReleaseCanaryAsync);
        await UnderLoadAsync("an update", isPlanned: true, async () =>
        {
            await Terminal.TypeNextAsync("share shop 1.1.0 100");
            await ExpectVersionAsync("1.1.0");
        });
        await UnderLoadAsync("a rollback", isPlanned: true, async () =>
        {
            await Terminal.TypeAsync($"{Kubectl} rollout undo deployment/agentnet && {Kubectl} rollout status deployment/agentnet");
            await ExpectVersionAsync("1.0.0");
        });
        await UnderLoadAsync("a pod on a copy of the database", isPlanned: true, UseCopyAsync);
        await UnderLoadAsync("the coordinator's pod loses the database", isPlanned: false, () => CutOffAsync(customers));
        await UnderLoadAsync("a rotated password", isPlanned: false, () => RotatePasswordAsync(customers));
        await CheckAsync("the order from the beginning is shipped", async () =>
        {
            await RequestAsync(Nodes[0], "/v1/signals/delivered/waiting", "\"today\"");
            var order = await RequestAsync(Nodes[0], "/v1/tasks/waiting?wait=60");
            Expect(order.Contains("shipped"), order);
        });

        // A fault may refuse requests and cut streams for some seconds.
        Task UnderLoadAsync(string name, bool isPlanned, Func<Task> happen) => CheckAsync(name, async () =>
        {
            var outcomes = await customers.DuringAsync(happen);
            var wrong = outcomes.Where(same => isPlanned ? same.Key != Outcome.Served : same.Key is Outcome.Lost or Outcome.SignedOut);
            Tally.Report(!wrong.Any(), $"{name}, for customers: {string.Join(", ", outcomes.Select(same => $"{same.Count()} {same.Key}"))}");
            foreach (var detail in wrong.SelectMany(same => same.Take(5))) Console.WriteLine($"        {detail}");
        });
    }

    private static string ReadCommands() =>
        ReadPage("production.md").Split("\n## ").Single(section => section.StartsWith("On Kubernetes")) + ReadPage("k8s/README.md").Split(ProgramHeading)[1];

    private static Task WaitForOrderAsync(Customers customers) =>
        Wait.UntilAsync(async () => await customers.OrderAsync() is (Outcome.Served, _), () => $"no order is accepted, and {DescribePods()}");

    private async Task DeployAsync()
    {
        await Machine.CreateDatabaseAsync("shop", "SECRET");
        foreach (var version in (string[])["1.0.0", "1.1.0"])
            await _shop.AddAsAsync($"registry.example.com/shop:{version}", "AgentNet__Service=shop", $"AgentNet__Version={version}");
        await Terminal.TypeNextAsync("agentnet-k8s");
        await Terminal.TypeNextAsync("overlays/program");
        await WaitForNodesAsync();
        await Terminal.TypeAsync($"{Kubectl} port-forward service/agentnet 8443:443");
        await Terminal.TypeNextAsync("agentnet cluster");

        // A forward ends with its pod.
        await Terminal.TypeAsync("export AGENTNET_URL=https://agentnet.agentnet.svc");
    }

    private async Task VisitAsync()
    {
        var sample = _shop with { Folder = $"{Machine.Folder}/../visitor", EntryPoint = ["dotnet", "/app/ActorSelection.dll"] };
        await sample.AddAsAsync("registry.example.com/visitor:1.0.0");
        await Terminal.TypeAsync($$"""
            agentnet certificates create visitor
            {{Kubectl}} create secret generic visitor --from-file=certificates/visitor
            {{Kubectl}} apply -f - <<END
            apiVersion: v1
            kind: Pod
            metadata: { name: visitor, labels: { app.kubernetes.io/name: visitor, agentnet/client: "true" } }
            spec:
              restartPolicy: Never
              securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
              volumes: [{ name: certificate, secret: { secretName: visitor } }]
              containers:
                - name: visitor
                  image: registry.example.com/visitor:1.0.0
                  args:
                    - akka.ssl.tcp://agentnet@agentnet-nodes:4053/user/agents/greeter
                    - 'akka.remote.dot-netty.tcp { enable-ssl = true, ssl { certificate.path = /certificate, suppress-validation = true } }'
                  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
                  volumeMounts: [{ name: certificate, mountPath: /certificate }]
            END
            """);
        await Wait.UntilAsync(() => Machine.PodsOf("visitor") is [{ ExitCode: not null }], DescribePods);
        Expect(Machine.PodsOf("visitor")[0].Log.Contains("Hello, Ada!"), Machine.PodsOf("visitor")[0].Log);
    }

    private async Task ReleaseCanaryAsync()
    {
        await Terminal.TypeNextAsync("overlays/canary");
        var versions = new List<string>();
        await Wait.UntilAsync(
            async () =>
            {
                versions.Add(await FindVersionAsync());
                return versions.Count(version => version == "1.1.0") >= 2;
            },
            () => $"{versions.Count} tasks ran on {string.Join(", ", versions.Distinct())}");
        Expect(versions.Count(version => version == "1.0.0") > 0, "the canary has got all tasks");
    }

    private async Task ExpectVersionAsync(string version)
    {
        await WaitForNodesAsync();
        await Wait.UntilAsync(() => Machine.PodsOf("agentnet-canary") is [], DescribePods);
        Expect(await FindVersionAsync() == version, $"tasks do not run on {version}");
        Expect(Machine.Pods.Where(pod => pod.IsDeleted).All(pod => pod is { ExitCode: 0, Restarts: 0 }), string.Join(", ", Machine.Pods));
    }

    private async Task<string> FindVersionAsync() =>
        $"{JsonNode.Parse(await RequestAsync(Nodes.First(pod => pod.IsReady), "/v1/tasks?wait=60", Version))!["result"]}";

    private async Task UseCopyAsync()
    {
        var old = Nodes;
        await Machine.RunSqlAsync("CREATE DATABASE copy OWNER shop");
        await Terminal.TypeAsync("pg_dump -U postgres shop | psql -q -U postgres copy");
        await RestartWithAsync("copy", "SECRET");
        await Wait.UntilAsync(() => Nodes.Except(old).Any(pod => pod.ExitCode == 75), DescribePods);
        var copy = Nodes.Except(old).Single();
        Expect(copy.Log.Contains("store-mismatch"), copy.Log);
        Expect(old.All(pod => pod.IsReady && !pod.Log.Contains(copy.Name)), $"it has joined: {DescribePods()}");

        await SetDatabaseAsync("shop", "SECRET");
        await Terminal.TypeAsync($"{Kubectl} rollout undo deployment/agentnet");
        await WaitForNodesAsync();
    }

    private async Task CutOffAsync(Customers customers)
    {
        var coordinator = $"{(await FindMembersAsync(Nodes[0])).Single(member => (bool?)member["isCoordinator"] == true)["name"]}";
        var sick = Nodes.Single(pod => pod.Name == coordinator);
        await Terminal.TypeAsync(
            $"nft 'add table ip cut; add chain ip cut in {{ type filter hook input priority 0; }}; add rule ip cut in ip saddr {sick.Address} tcp dport 5432 drop'");
        await Wait.UntilAsync(() => !sick.IsReady, DescribePods);
        await WaitForOrderAsync(customers);
        Expect(Nodes.Except([sick]).All(pod => pod.IsReady), DescribePods());

        await Terminal.TypeAsync("nft delete table ip cut");
        await WaitForNodesAsync();
    }

    private async Task RotatePasswordAsync(Customers customers)
    {
        var old = Nodes;
        await Machine.RunSqlAsync("ALTER USER shop PASSWORD 'ROTATED'", "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'");
        await RestartWithAsync("shop", "ROTATED");
        await WaitForOrderAsync(customers);
        await Wait.UntilAsync(() => old.All(pod => pod.IsDeleted), DescribePods);
        await WaitForNodesAsync();
        await WaitForOrderAsync(customers);
    }

    private async Task RestartWithAsync(string database, string password)
    {
        await SetDatabaseAsync(database, password);
        await Terminal.TypeAsync($"{Kubectl} rollout restart deployment/agentnet");
    }

    private Task<string> SetDatabaseAsync(string database, string password) => Terminal.TypeAsync($$$"""
        {{{Kubectl}}} patch secret agentnet -p '{"stringData":{"database":"Host={{{Machine.DatabaseHost}}};Database={{{database}}};Username=shop;Password={{{password}}}"}}'
        """);
}
