using System.Text;
using AgentNet.Agents;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.People;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Accounts.ShopNetwork;

namespace AgentNet.Gateway.Tests.Accounts;

[NotUnder(Profile.Tenant, "Their users have tenants of their own.")]
public sealed class AccountTests(ShopNetwork shop) : IClassFixture<ShopNetwork>
{
    private readonly string _ada = $"acme.ada{Guid.NewGuid():N}";
    private readonly string _bob = $"acme.bob{Guid.NewGuid():N}";

    private TicketService Tickets => shop.Tickets;

    private TaskClient Tasks => shop.First.Services.GetRequiredService<TaskClient>();

    private InboxClient Inbox => shop.First.Services.GetRequiredService<InboxClient>();

    [Theory]
    [InlineData("tickets_mine", "Tickets", ChatPage.AiSdk)]
    [InlineData("tickets_mine", "Tickets", ChatPage.OpenAI)]
    [InlineData("me", "Profile", ChatPage.AgUi)]
    public async Task A_chat_shows_the_link_and_continues_after_the_consent_as_each_person(string tool, string result, string protocol)
    {
        foreach (var user in (string[])[_ada, _bob, _ada.Replace("acme.", "other.")])
        {
            var page = PageOf(user, "/chat");
            var paused = await page.SayAsync(tool, protocol: protocol);
            var exchange = (await page.GetExchangesAsync())[0]!;
            var link = $"{exchange["questions"]![0]!["link"]}";
            paused.Body.ShouldContain($"Connect your tickets account to continue: {link}");
            await Wait.UntilAsync(() => GetAsync(user, $"{exchange["id"]}"), task => task.AsleepSince > 0);

            await shop.ConnectAsync(user, link);

            (await page.GetAsync($"/exchanges/{exchange["id"]}/stream?format=ai-sdk")).Text.ShouldBe($"{result} of {user}");
            (await page.SayAsync(tool, "m2")).Text.ShouldBe($"{result} of {user}");
        }

        await CheckThatNoTokenHasLeakedAsync();
    }

    [Fact]
    public async Task Another_person_can_use_neither_the_link_nor_the_return_from_the_provider()
    {
        var (ofAda, ofBob) = (CallAsync(_ada, "tickets.mine"), CallAsync(_bob, "tickets.mine"));
        var (link, linkOfBob) = (await WaitForLinkAsync(_ada), await WaitForLinkAsync(_bob));
        var (back, backOfBob) = (await shop.ConsentAsync(_ada, link), await shop.ConsentAsync(_bob, linkOfBob));
        var before = await ReadAccountRowsAsync();

        foreach (var other in (string[])[_bob, _ada.Replace("acme.", "other.")])
        {
            (await OpenAsync(shop.Second, other, link)).Page.Refusal.ShouldBe("403 not-allowed");
            (await OpenAsync(shop.Second, other, back)).Page.Refusal.ShouldBe("400 consent-invalid");
        }

        (await OpenAsync(shop.Second, null, link)).Page.Refusal.ShouldBe("401 person-required");
        (await OpenAsync(shop.Second, null, back)).Page.Refusal.ShouldBe("401 person-required");
        (await OpenAsync(shop.Second, _ada, backOfBob)).Page.Refusal.ShouldBe("400 consent-invalid");
        (await ReadAccountRowsAsync()).ShouldBe(before);

        var twice = await Task.WhenAll(OpenAsync(shop.First, _ada, back), OpenAsync(shop.Second, _ada, back));
        twice.Select(one => one.Page.Status).ShouldBe([200, 400], ignoreOrder: true);
        (await ofAda).ShouldBe($"Tickets of {_ada}");
        (await WaitForLinkAsync(_bob)).ShouldBe(linkOfBob);
        await OpenAsync(shop.First, _bob, backOfBob);
        (await ofBob).ShouldBe($"Tickets of {_bob}");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_consent_outlives_a_restart_of_all_nodes_and_wakes_all_tasks_of_its_person()
    {
        string[] ids = [await SubmitAsync(_ada, "tickets.mine", new { }), await SubmitAsync(_ada, "me", "tickets")];
        var back = await shop.ConsentAsync(_ada, await WaitForLinkAsync(_ada, count: 2));

        await shop.RestartAsync();
        (await OpenAsync(shop.Second, _ada, back)).Page.Status.ShouldBe(200);

        (await Task.WhenAll(ids.Select(id => ResultOfAsync(_ada, id)))).ShouldBe([$"Tickets of {_ada}", $"Profile of {_ada}"]);
        await CheckThatNoTokenHasLeakedAsync();
    }

    [Fact]
    public async Task Calls_on_two_nodes_refresh_a_rotating_token_once()
    {
        await shop.ConnectAsync(_ada);
        for (var round = 0; round < 2; round++)
        {
            var before = Tickets.Refreshes;
            var rejected = new AccessTokenRequest("tickets", "acme", _ada.Split('.')[1]) { Rejected = Tickets.Tokens.ToArray()[^2] };
            await Tickets.RevokeAsync(_ada, all: false);

            var found = Enumerable.Range(0, 10).Select(index => (index % 2 == 0 ? shop.First : shop.Second)
                .Services.GetRequiredService<AccessTokenFinder>().FindAsync(rejected, default)).ToList();
            var results = await Task.WhenAll(CallAsync(_ada, "tickets.mine"), CallAsync(_ada, "me", "tickets"));

            results.ShouldBe([$"Tickets of {_ada}", $"Profile of {_ada}"]);
            (await Task.WhenAll(found)).ShouldAllBe(token => token == Tickets.Tokens.ToArray()[Tickets.Tokens.Count - 2]);
            Tickets.Refreshes.ShouldBe(before + 1);
        }
    }

    [Fact]
    public async Task A_token_is_refreshed_before_it_expires_and_is_kept_while_the_provider_is_down()
    {
        Tickets.ExpiresIn = 1;
        await shop.ConnectAsync(_ada);
        Tickets.ExpiresIn = 3600;
        var (before, tries) = (Tickets.Refreshes, 0);
        Tickets.BeforeTokens = () => Task.FromResult(++tries == 1 ? 503 : 0);

        await Wait.UntilAsync(() => CallAsync(_ada, "tickets.mine"), result => result == $"Tickets of {_ada}" && tries > 0);

        Tickets.BeforeTokens = null;
        (tries, Tickets.Refreshes).ShouldBe((2, before + 1));
    }

    [Fact]
    public async Task A_grant_that_an_earlier_release_has_stored_is_refreshed()
    {
        await shop.ConnectAsync(_ada);
        var store = shop.First.Services.GetRequiredService<AccountStore>();
        var grant = new
        {
            Terms = $"{Tickets.Url}/mcp {Tickets.Url}/  shop {TicketService.Resource} tickets offline_access",
            AccessToken = "expired",
            RefreshToken = Tickets.Tokens.Last(),
            RefreshAt = DateTimeOffset.UnixEpoch,
        };

        await store.SaveAsync(store.Create("acme", _ada.Split('.')[1], "grant tickets", grant), default);

        (await CallAsync(_ada, "tickets.mine")).ShouldBe($"Tickets of {_ada}");
    }

    [Theory]
    [InlineData("tickets.mine", null, "Tickets")]
    [InlineData("me", "tickets", "Profile")]
    public async Task A_revoked_token_asks_again_and_so_does_an_answer_without_consent(string capability, string? input, string result)
    {
        await shop.ConnectAsync(_ada);
        await Tickets.RevokeAsync(_ada, all: true);

        var call = CallAsync(_ada, capability, input);
        await WaitForLinkAsync(_ada);
        await AsAsync(_ada, async () => await Inbox.AnswerAsync((await Inbox.GetAsync())[0].Id, "done"));
        await shop.ConnectAsync(_ada, await WaitForLinkAsync(_ada));

        (await call).ShouldBe($"{result} of {_ada}");
    }

    [Fact]
    public async Task A_person_can_decline_in_the_inbox_or_at_the_provider()
    {
        var call = CallAsync(_ada, "tickets.mine");
        await WaitForLinkAsync(_ada);
        await AsAsync(_ada, async () => await Inbox.AnswerAsync((await Inbox.GetAsync())[0].Id, "cancel"));
        (await call).ShouldBe("consent-declined");

        call = CallAsync(_ada, "me", "tickets");
        var back = await shop.ConsentAsync(_ada, await WaitForLinkAsync(_ada), declines: true);
        (await OpenAsync(shop.Second, _ada, back)).Page.Body.ShouldContain("is not connected");
        (await call).ShouldBe("consent-declined");
    }

    [Fact]
    public async Task Disconnecting_revokes_the_tokens_of_one_person()
    {
        await shop.ConnectAsync(_ada);
        await shop.ConnectAsync(_bob);
        var foreignPage = PageOf(_bob, "/accounts") with { Headers = new() { ["Sec-Fetch-Site"] = "cross-site" } };

        (await foreignPage.CallAsync(HttpMethod.Delete, "tickets")).Refusal.ShouldEndWith("origin-refused");
        (await PageOf(_ada, "/accounts").CallAsync(HttpMethod.Delete, "other")).Refusal.ShouldBe("404 unknown-connection");
        (await PageOf(_ada, "/accounts").CallAsync(HttpMethod.Delete, "tickets")).Status.ShouldBe(204);

        (await IsConnectedAsync(_ada), await Tickets.HasRefreshTokenAsync(_ada)).ShouldBe((false, false));
        (await IsConnectedAsync(_bob), await Tickets.HasRefreshTokenAsync(_bob)).ShouldBe((true, true));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("a consent")]
    [InlineData("a refresh")]
    public async Task Forgetting_a_person_leaves_no_row_although_the_provider_is_answering(string running)
    {
        var before = await ReadAccountRowsAsync();
        await shop.ConnectAsync(_ada);
        var person = _ada.Split('.')[1];
        Tickets.BeforeTokens = async () =>
        {
            using (Tenant.Use("acme")) await shop.First.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync(person);
            return 0;
        };

        await (running switch
        {
            "a consent" => OpenAsync(shop.Second, _ada, await shop.ConsentAsync(_ada, $"{TicketService.Shop}/accounts/tickets/connect")),
            "a refresh" => shop.Second.Services.GetRequiredService<AccessTokenFinder>()
                .FindAsync(new AccessTokenRequest("tickets", "acme", person) { Rejected = Tickets.Tokens.ToArray()[^2] }, default),
            _ => (Task)Tickets.BeforeTokens(),
        });

        Tickets.BeforeTokens = null;
        (await ReadAccountRowsAsync()).ShouldBe(before);
    }

    [Fact]
    public async Task The_application_supplies_a_token_and_the_person_is_asked_when_it_is_refused()
    {
        await shop.ConnectAsync(_bob);
        shop.Cache[_ada] = Tickets.Tokens.ToArray()[^2];

        (await CallAsync(_ada, "tickets.mine")).ShouldBe($"Tickets of {_bob}");
        (await CallAsync(_ada, "me", "only-in-the-cache")).ShouldBe($"Profile of {_bob}");
        (await IsConnectedAsync(_ada)).ShouldBeFalse();

        await Tickets.RevokeAsync(_bob, all: true);
        (await CallAsync(_ada, "me", "only-in-the-cache")).ShouldBe("token-missing");
        var call = CallAsync(_ada, "tickets.mine");
        await shop.ConnectAsync(_ada, await WaitForLinkAsync(_ada));
        (await call).ShouldBe($"Tickets of {_ada}");
    }

    [Fact]
    public async Task A_token_that_the_server_repeats_is_hidden()
    {
        await shop.ConnectAsync(_ada);

        (await CallAsync(_ada, "tickets.echo", new { fails = false })).ShouldBe("Bearer (hidden)");
        (await CallAsync(_ada, "tickets.echo", new { fails = true })).ShouldBe("tool-failed");

        await CheckThatNoTokenHasLeakedAsync();
    }

    [Fact]
    public async Task A_call_fails_without_a_person_and_if_the_server_refuses_new_tokens_too()
    {
        (await CallAsync("acme.", "tickets.mine")).ShouldBe("person-required");
        (await CallAsync("acme.", "me", "tickets")).ShouldBe("person-required");

        await shop.ConnectAsync(_ada);
        Tickets.RefusesAllTokens = true;
        var result = await CallAsync(_ada, "tickets.mine");
        Tickets.RefusesAllTokens = false;

        result.ShouldBe("connection-failed");
    }

    [Fact]
    public async Task A_server_that_hides_its_tools_is_listed_as_one_person()
    {
        var connections = shop.First.Services.GetRequiredService<ConnectionClient>();
        var refusal = await Should.ThrowAsync<AgentNetException>(() => connections.ConnectAsync("private"));

        await shop.ConnectAsync("acme.admin", refusal.Message.Split(' ')[^1]);

        (await connections.ConnectAsync("private")).Select(tool => tool.Name).ShouldBe(["mine", "echo"], ignoreOrder: true);
        await PageOf("acme.admin", "/accounts").CallAsync(HttpMethod.Delete, "private");
    }

    private static async Task<T> AsAsync<T>(string user, Func<Task<T>> act)
    {
        using var tenant = Tenant.Use(user.Split('.')[0]);
        using var person = user.Split('.')[1] is not "" and var id ? CurrentPerson.Use(id) : null;
        return await act().WaitAsync(TimeSpan.FromMinutes(1));
    }

    private ChatPage PageOf(string user, string prefix) => new(shop.First.Urls.First(), prefix, user, "thread");

    private Task<string> SubmitAsync(string user, string capability, object input) =>
        AsAsync(user, async () => (await Tasks.SubmitAsync(new TaskRequest { Capability = capability, Input = Payload.FromObject(input) })).Id);

    private Task<TaskInfo> GetAsync(string user, string id) => AsAsync(user, () => Tasks.GetAsync(id));

    /// <summary>Returns the result, or the code of the failure.</summary>
    private Task<string> ResultOfAsync(string user, string id) => AsAsync(user, async () =>
        await Tasks.WaitAsync(id) is var ended && ended.State == TaskState.Completed ? (await Tasks.ReadAsync<string>(ended.Result))! : ended.Problem.Code);

    private async Task<string> CallAsync(string user, string capability, object? input = null) =>
        await ResultOfAsync(user, await SubmitAsync(user, capability, input ?? new { }));

    private async Task<string> WaitForLinkAsync(string user, int count = 1) =>
        $"{(await Wait.UntilAsync(() => AsAsync(user, () => Inbox.GetAsync()), questions => questions.Count == count))[0].Link}";

    private async Task<bool> IsConnectedAsync(string user) =>
        (bool)(await PageOf(user, "/accounts").CallAsync(HttpMethod.Get, "")).Json.AsArray().Single(one => $"{one!["name"]}" == "tickets")!["isConnected"]!;

    private Task<List<string>> ReadAccountRowsAsync() => shop.First.Services.GetRequiredService<Database>().ReadRowsAsync(
        $"SELECT content FROM payloads WHERE owner LIKE {SystemNames.AccountOwnerPrefix + "%"} ORDER BY owner, hash",
        row => Convert.ToHexString((byte[])row[0]));

    /// <summary>Searches a dump of the store, and what a node reads after decrypting: all other payloads, and the results and errors of all tasks.</summary>
    private async Task CheckThatNoTokenHasLeakedAsync()
    {
        using var folder = new TemporaryFolder();
        var database = shop.First.Services.GetRequiredService<Database>();
        var dump = Path.Combine(folder.Path, "dump");
        StoreBackup.Create(database, dump);
        List<string> texts = [await File.ReadAllTextAsync(dump, Encoding.Latin1), shop.Log.Text, .. shop.Prompts];
        texts.AddRange(await database.ReadRowsAsync(
            $"SELECT owner, content FROM payloads WHERE owner NOT LIKE {SystemNames.AccountOwnerPrefix + "%"}",
            row => Encoding.Latin1.GetString(PayloadStore.Open(row.GetString(0), (byte[])row[1])!)));
        foreach (var task in await Tasks.FindAsync(new FindTasks { Limit = 1000 }))
            texts.Add($"{task} {await Tasks.ReadAsync<object>(task.Request.Input)} {await Tasks.ReadAsync<object>(task.Result)}");

        var rows = await ReadAccountRowsAsync();
        rows.ShouldNotBeEmpty();
        texts.AddRange(rows.Select(row => Encoding.Latin1.GetString(Convert.FromHexString(row))));
        foreach (var token in Tickets.Tokens) texts.Count(text => text.Contains(token[^40..], StringComparison.Ordinal)).ShouldBe(0);
    }
}
