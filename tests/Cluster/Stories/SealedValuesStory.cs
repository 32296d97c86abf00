using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AgentNet;
using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Stories;

/// <summary>
/// The node of a shop has the coordinator, and carries a sealed card from a client to the service billing. Neither its memory nor any file may
/// contain the card. A plain note goes the same way, and must be found, which shows that the search works.
/// </summary>
internal static class SealedValuesStory
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static async Task RunAsync(Stage stage)
    {
        var folder = Directory.CreateDirectory(Path.Combine(stage.Cluster.Folder, "sealed-values")).FullName;
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var shop = Create(folder, "shop", "cashier");
        using var billing = Create(folder, "billing", "vault", "--AgentNet:Seal:PrivateKeys", Convert.ToBase64String(key.ExportPkcs8PrivateKey()));
        foreach (var node in (NodeProcess[])[shop, billing])
        {
            node.Start();
            await TestCluster.UntilAsync($"{node.Name} is ready", Patience, node.CheckReadyAsync);
        }

        var card = RandomNumberGenerator.GetHexString(32);
        var note = RandomNumberGenerator.GetHexString(32);
        using var answer = await shop.Http.PostAsJsonAsync("/v1/tasks?wait=60", new { capability = "pay", input = new { card = Seal(card, key), note } });
        var task = await answer.Content.ReadFromJsonAsync<JsonElement>();
        stage.Expect(task.TryGetProperty("result", out var result) && $"{result.GetProperty("lastDigits")}" == card[^4..], $"the card was not charged: {task}");

        stage.Expect(IsInMemory(shop, note) && IsInMemory(billing, card), "the search in memory does not find what is there");
        stage.Expect(!IsInMemory(shop, card), "the memory of the shop contains the card");

        shop.Kill();
        billing.Kill();
        stage.Expect(IsInFiles(folder, note), "the search in the store does not find what is there");
        stage.Expect(!IsInFiles(folder, card), "the store or a log contains the card");
    }

    private static NodeProcess Create(string folder, string service, string agents, params string[] settings) => new(
        service,
        "127.0.0.1",
        Path.Combine(folder, $"{service}.log"),
        ["--AgentNet:DataFolder", folder, "--AgentNet:Name", service, "--AgentNet:Service", service, "--Agents", agents, .. settings]);

    private static Sealed<string> Seal(string card, ECDiffieHellman key)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["AgentNet:Seal:PublicKeys:billing"] = Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
        builder.UseTestDefaults().AddAgentNet(_ => { });
        using var host = builder.Build();
        return host.Services.GetRequiredService<Sealer>().Seal(card, "billing");
    }

    private static bool IsInMemory(NodeProcess node, string text) =>
        ProcessMemory.Contains(node.ProcessId, Encoding.UTF8.GetBytes(text), Encoding.Unicode.GetBytes(text));

    private static bool IsInFiles(string folder, string text) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Any(file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);
}
