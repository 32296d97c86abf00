using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AgentNet.Gateway.Tests.Accounts;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Two people connect their accounts at an OpenID provider. All nodes are killed while one person is at its page, and a node while it redeems the code of
/// the other. In the large size, all are also killed during a refresh. Each task must act as its own person, and no file may contain a token.
/// </summary>
internal sealed class ConsentStory(Stage stage, TestCluster cluster, TicketService tickets)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly HttpClient Browser = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });

    public static Task RunOnSqliteAsync(Stage stage) => RunAsync(stage, "consent-sqlite", database: null);

    public static Task RunOnReplicasAsync(Stage stage) => RunAsync(stage, "consent-replicas", TestCluster.Replicated);

    public static async Task RunOnPostgresAsync(Stage stage) => await RunAsync(stage, "consent-postgres", await stage.Postgres!.CreateDatabaseAsync("consent"));

    private static async Task RunAsync(Stage stage, string name, string? database)
    {
        await using var tickets = new TicketService();
        await tickets.StartAsync();
        using var cluster = new TestCluster(Path.Combine(stage.Cluster.Folder, name), database, hasCertificate: database is not null);
        cluster.KillAll(
        [
            "--Agents", TicketDesk.Name, "--AgentNet:Seal:Keys:0", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            .. new (string Key, string Value)[]
            {
                ("Url", $"{tickets.Url}/mcp"), ("Key", TicketService.ListKey), ("As", "person"), ("Authority", tickets.Url), ("ClientId", "shop"),
                ("ClientSecret", TicketService.ClientSecret), ("Scopes", "tickets offline_access"), ("Resource", TicketService.Resource),
                ("RedirectUrl", $"{TicketService.Shop}/accounts/tickets/callback"),
            }.Select(setting => $"--Connections:tickets:{setting.Key}={setting.Value}"),
        ]);
        await new ConsentStory(stage, cluster, tickets).RunAsync();
    }

    /// <summary>Opens an address as a signed-in user. The shop's public address leads to the node.</summary>
    private static async Task<(HttpStatusCode Status, string? Next)> OpenAsync(NodeProcess node, string user, string address)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address.Replace($"{TicketService.Shop}/", $"{node.Http.BaseAddress}"));
        request.Headers.Add("X-User", user);
        using var response = await Browser.SendAsync(request);
        return (response.StatusCode, response.Headers.Location?.OriginalString);
    }

    private async Task RunAsync()
    {
        var nodes = cluster.Nodes;
        await cluster.StartAsync();
        await TestCluster.UntilAsync("the tools are known", Limit, async () =>
            (await nodes[0].Http.GetStringAsync("/v1/agents?capability=tickets.mine")).Contains("tickets-1"));
        var (ofAda, ofBob) = (await SubmitAsync("ada"), await SubmitAsync("bob"));
        await TestCluster.UntilAsync("all tasks ask for a consent", Limit, () => FindLinksAsync(""), links => links.Count == 4);
        var (link, linkOfBob) = ((await FindLinksAsync(ofAda))[0], (await FindLinksAsync(ofBob))[0]);
        var back = await ConsentAsync("ada", link);

        await KillAllAsync();
        stage.Expect((await OpenAsync(nodes[1], "bob", link)).Status == HttpStatusCode.Forbidden, "another person could open the link");
        stage.Expect((await OpenAsync(nodes[1], "bob", back)).Status == HttpStatusCode.BadRequest, "another person could use the return from the provider");
        stage.Expect((await OpenAsync(nodes[1], "ada", back)).Status == HttpStatusCode.OK, "the consent has not survived the kill");
        await ExpectResultsAsync(ofAda, "ada");

        KillDuringTokenRequest([nodes[2]]);
        await ((Task)OpenAsync(nodes[2], "bob", await ConsentAsync("bob", linkOfBob))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await TestCluster.UntilAsync("the node redeems the code", Limit, () => Task.FromResult(!nodes[2].IsRunning));
        await cluster.StartAsync();
        stage.Expect((await FindLinksAsync(ofBob)).Count == 2, "the tasks of the other person no longer wait");
        await OpenAsync(nodes[2], "bob", await ConsentAsync("bob", linkOfBob));
        await ExpectResultsAsync(ofBob, "bob");

        if (stage.IsLarge) await KillDuringRefreshAsync(link);
        foreach (var node in nodes) node.Kill();
        ExpectNoTokenInFiles();
    }

    /// <summary>The provider may have rotated the token, whose successor is then lost. So the tasks may ask again, but must not hang.</summary>
    private async Task KillDuringRefreshAsync(string link)
    {
        await tickets.RevokeAsync("ada", all: false);
        var submitted = new TaskCompletionSource();
        KillDuringTokenRequest(cluster.Nodes, after: submitted.Task);
        var id = await SubmitAsync("ada");
        submitted.SetResult();
        await TestCluster.UntilAsync("a node refreshes the token", Limit, () => Task.FromResult(!cluster.Nodes.Any(node => node.IsRunning)));
        await cluster.StartAsync();
        var took = await TestCluster.UntilAsync("the tasks continue", Limit, async () =>
        {
            if (await FindLinksAsync(id) is not []) await OpenAsync(cluster.Nodes[0], "ada", await ConsentAsync("ada", link));
            return (await ReadResultsAsync(id)).All(result => result is not null);
        });
        stage.Tell($"after a kill during a refresh, the tasks continued in {took.TotalSeconds:0} s");
        await ExpectResultsAsync(id, "ada");
    }

    private void KillDuringTokenRequest(IReadOnlyList<NodeProcess> victims, Task? after = null) => tickets.BeforeTokens = async () =>
    {
        tickets.BeforeTokens = null;
        await (after ?? Task.CompletedTask);
        foreach (var node in victims) node.Kill();
        return 0;
    };

    private async Task KillAllAsync()
    {
        foreach (var node in cluster.Nodes) node.Kill();
        await cluster.StartAsync();
    }

    /// <summary>Submits a task for a connected tool, and one for the program's own code. Returns the beginning of their ids.</summary>
    private async Task<string> SubmitAsync(string person)
    {
        var (id, http) = (stage.NextId(), cluster.Nodes[0].Http);
        (await http.PostAsJsonAsync("/v1/tasks", new { id = $"{id}-tool", capability = "tickets.mine", input = new { }, person })).EnsureSuccessStatusCode();
        (await http.PostAsJsonAsync("/v1/tasks", new { id = $"{id}-code", capability = TicketDesk.Name, input = "tickets", person })).EnsureSuccessStatusCode();
        return id;
    }

    private async Task<List<string>> FindLinksAsync(string id) =>
    [
        .. from question in (await cluster.Nodes[0].Http.GetFromJsonAsync<Question[]>("/v1/inbox"))!
           where question.Id.StartsWith(id, StringComparison.Ordinal)
           select question.Link,
    ];

    /// <summary>Returns the address to which the provider sends the browser after the consent.</summary>
    private async Task<string> ConsentAsync(string user, string link) =>
        (await OpenAsync(cluster.Nodes[0], user, link)).Next is { } page && (await OpenAsync(cluster.Nodes[0], user, page)).Next is { } back
            ? back
            : throw new StoryFailedException($"the link of {user} does not lead to a consent");

    /// <summary>Returns the results or errors of both tasks, and null for one that is open.</summary>
    private Task<string?[]> ReadResultsAsync(string id) => Task.WhenAll(((string[])["tool", "code"]).Select(async kind =>
    {
        var task = await cluster.Nodes[0].Http.GetFromJsonAsync<JsonElement>($"/v1/tasks/{id}-{kind}");
        return !task.TryGetProperty("finishedAt", out _) ? null : task.TryGetProperty("result", out var result) ? $"{result}" : $"{task}";
    }));

    private async Task ExpectResultsAsync(string id, string person)
    {
        await TestCluster.UntilAsync($"the tasks of {person} end", Limit, () => ReadResultsAsync(id), results => !results.Contains(null));
        var results = string.Join(", ", await ReadResultsAsync(id));
        stage.Expect(results == $"Tickets of {person}, Profile of {person}", $"the tasks of {person} have returned: {results}");
    }

    private void ExpectNoTokenInFiles()
    {
        string[] folders = cluster.Store.Database is null or TestCluster.Replicated ? [cluster.Folder] : [cluster.Folder, stage.Postgres!.Folder];
        var (tokens, hasIds) = (tickets.Tokens.Select(token => Encoding.ASCII.GetBytes(token[^40..])).ToList(), false);
        foreach (var file in folders.SelectMany(folder => Directory.GetFiles(folder, "*", SearchOption.AllDirectories)))
        {
            var content = File.ReadAllBytes(file);
            hasIds |= !file.EndsWith(".log", StringComparison.Ordinal) && content.AsSpan().IndexOf("-1-tool"u8) >= 0;
            stage.Expect(!tokens.Exists(token => content.AsSpan().IndexOf(token) >= 0), $"{file} contains a token");
        }

        stage.Expect(hasIds, "the search in the store does not find the id of a task");
        stage.Tell($"none of {tokens.Count} tokens is in the store or a log");
    }

    private sealed record Question(string Id, string Link);
}
