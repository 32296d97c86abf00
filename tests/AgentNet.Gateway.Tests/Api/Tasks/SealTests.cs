using System.Net.Http.Json;
using System.Text;
using AgentNet.Gateway.Tests.Signals;
using AgentNet.Sealing;
using AgentNet.Storage;

namespace AgentNet.Gateway.Tests.Tasks;

[NotUnder(Profile.Postgres | Profile.Replicated, "It opens the SQLite file without a node.")]
public sealed class SealTests : IDisposable
{
    private const string Secret = "swordfish";
    private const string Unsaid = "marlin";
    private const string Title = "flounder";   // titles are not encrypted

    private static readonly string OldKey = Convert.ToBase64String(Enumerable.Repeat((byte)1, 32).ToArray());
    private static readonly string NewKey = Convert.ToBase64String(Enumerable.Repeat((byte)2, 32).ToArray());

    private readonly TemporaryFolder _folder = new();
    private IServiceProvider? _services;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task With_a_key_no_content_is_readable_in_the_store_or_a_backup_and_the_key_can_be_replaced()
    {
        await WithNodeAsync(OldKey, async http =>
        {
            await TellAsync(http, "large", Secret + new string('.', 20_000));
            (await TellAsync(http, "small", Secret)).ShouldContain($"{Unsaid} and {Secret}");
            await http.PostAsJsonAsync("/v1/signals/rumour/1", Secret);
            await http.PostAsJsonAsync("/v1/messages", new { agent = "confidant", type = "unknown", content = Secret });
            await new WebhookSender(http, _services!, new() { Kind = "github", Key = "missing" }).DeliverAsync($$"""{"event":"{{Secret}}"}""");
            using var database = new Database(Options());
            StoreBackup.Create(database, _folder["copy.backup"]);
        });
        FindFilesWith(Title).ShouldContain("copy.backup");
        FindFilesWith(Secret).ShouldBeEmpty();
        FindFilesWith(Unsaid).ShouldBeEmpty();

        var refusal = await Should.ThrowAsync<AgentNetException>(() => WithNodeAsync(NewKey, _ => throw new InvalidOperationException("It must not start.")));
        refusal.Code.ShouldBe("payload-sealed");
        refusal.Message.ShouldContain("AgentNet:Seal:Keys");
        Open(OldKey, NewKey);
        Open(NewKey);
        Should.Throw<AgentNetException>(() => Open(OldKey)).Code.ShouldBe("payload-sealed");

        await WithNodeAsync(NewKey, async http =>
        {
            (await http.GetStringAsync("/v1/tasks/small")).ShouldContain($"{Unsaid} and {Secret}");
            (await http.GetStringAsync("/v1/tasks/large/result")).ShouldContain($"{Unsaid} and {Secret}");
            (await http.GetStringAsync("/v1/deadletters")).Split(Secret).Length.ShouldBe(3, "a message and an event");
            (await TellAsync(http, "small", Secret)).ShouldContain($"{Unsaid} and {Secret}", customMessage: "the same request is no other task");
            (await TellAsync(http, "next", "the end")).ShouldContain($"after {Secret}");
        });
    }

    private async Task WithNodeAsync(string key, Func<HttpClient, Task> use)
    {
        await using var app = await GatewayNode.StartAsync(_folder.Path, net => net.AddAgent<Confidant>(), ("AgentNet:Seal:Keys:0", key));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        _services = app.Services;
        await use(http);
        await app.StopAsync();
    }

    private static async Task<string> TellAsync(HttpClient http, string id, string secret)
    {
        using var answer = await http.PostAsync("/v1/tasks?wait=true", new StringContent(
            $$"""{ "id": "{{id}}", "name": "{{Title}}", "capability": "tell", "agent": "confidant@alice", "input": "{{secret}}" }""", Encoding.UTF8, "application/json"));
        return await answer.Content.ReadAsStringAsync();
    }

    private IEnumerable<string?> FindFilesWith(string word) =>
        Directory.GetFiles(_folder.Path).Where(file => Encoding.Latin1.GetString(File.ReadAllBytes(file)).Contains(word)).Select(Path.GetFileName);

    private void Open(params string[] keys)
    {
        using var database = new Database(Options());
        new SealKeyStore(database, new PayloadSeal(Options(keys))).Open();
    }

    private AgentNetOptions Options(params string[] keys) => new() { DataFolder = _folder.Path, Seal = { Keys = keys } };

    [Agent("confidant")]
    private sealed class Confidant
    {
        [Capability("tell")]
        public async IAsyncEnumerable<string> TellAsync(string secret, TaskContext context)
        {
            var last = await context.Memory.GetAsync<string>("last");
            await context.Memory.SetAsync("last", secret);
            context.Progress(0.5, details: secret);
            yield return await context.Steps.OnceAsync("remember", () => Task.FromResult($"{Unsaid} and {secret}"));
            yield return await context.CallAsync<string>("whisper", $"after {last?[..Secret.Length]}");
        }

        [Capability("whisper")]
        public string Whisper(string secret) => secret;
    }
}
