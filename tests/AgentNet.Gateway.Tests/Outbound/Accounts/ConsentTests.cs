using AgentNet.Agents;
using AgentNet.Gateway.Connections;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.Tests.Accounts;

[NotUnder(Profile.Tenant, "Their people have no tenant.")]
public sealed class ConsentTests(AccountNode node) : IClassFixture<AccountNode>, IAsyncLifetime
{
    private readonly string _ada = $"ada{Guid.NewGuid():N}";

    private StandInProvider Provider => node.Provider;

    private string AskedScopes => Provider.RequestsTo("/authorize")[^1].Fields["scope"];

    public Task InitializeAsync() => node.OfferToolsAsync();

    public Task DisposeAsync()
    {
        Provider.Unticked = null;
        Provider.Failure = null;
        Provider.NeededScope = "write";
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_missing_scope_asks_again_while_other_tools_keep_working()
    {
        await node.ConnectAsync(_ada);
        var call = node.CallAsync(_ada, "tickets.close");
        (await node.WaitForQuestionAsync(_ada)).Text.ShouldContain("grant the missing permission");
        (await node.CallAsync(_ada, "tickets.mine")).ShouldBe("listed");

        await node.ConnectAsync(_ada);

        (await call, AskedScopes).ShouldBe(("closed", "read write"));
        await node.ConnectAsync(_ada);
        AskedScopes.ShouldBe("read write");
        await node.ConnectAsync($"{_ada}-other");
        AskedScopes.ShouldBe("read");
    }

    [Theory]
    [InlineData("read")]
    [InlineData("write")]
    public async Task A_person_who_withholds_a_scope_is_asked_once(string scope)
    {
        Provider.NeededScope = Provider.Unticked = scope;
        await node.ConnectAsync(_ada);
        var call = node.CallAsync(_ada, "tickets.close");
        await node.WaitForQuestionAsync(_ada);

        await node.ConnectAsync(_ada);

        (await call).ShouldBe("scope-missing");
    }

    [Fact]
    public async Task A_server_that_always_names_another_scope_gets_three_consents()
    {
        await node.ConnectAsync(_ada);
        var call = node.CallAsync(_ada, "tickets.close");
        for (var round = 0; round < 3; round++)
        {
            await node.WaitForQuestionAsync(_ada);
            Provider.NeededScope = $"more{round}";
            await node.ConnectAsync(_ada);
        }

        (await call).ShouldBe("scope-missing");
    }

    [Fact]
    public async Task A_scope_that_the_provider_refuses_is_logged_and_left_out_of_later_consents()
    {
        await node.ConnectAsync(_ada);
        var call = node.CallAsync(_ada, "tickets.close");
        await node.WaitForQuestionAsync(_ada);
        var back = (await node.OpenAsync(_ada, (await node.OpenAsync(_ada, AccountNode.Link)).Next!)).Next!;

        await node.OpenAsync(_ada, back.Replace("?code=", "?error=access_denied&error_description=AADSTS90094:%0Aneeds+an+admin&x="));

        (await call).ShouldBe("consent-declined");
        node.Log.Text.ShouldContain("AADSTS90094: needs an admin");
        await node.ConnectAsync(_ada);
        AskedScopes.ShouldBe("read");
    }

    [Fact]
    public async Task A_refused_secret_keeps_the_grant()
    {
        await node.ConnectAsync(_ada);
        var (tokens, account) = (node.Get<AccessTokenFinder>(), new AccessTokenRequest("tickets", "", _ada));
        account = account with { Rejected = await tokens.FindAsync(account, default) };

        Provider.Failure = (401, """{"error":"access_denied","error_description":"Unauthorized"}""");
        await Should.ThrowAsync<HttpRequestException>(() => tokens.FindAsync(account, default));

        Provider.Failure = null;
        (await tokens.FindAsync(account, default)).ShouldNotBeNull().ShouldNotBe(account.Rejected);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Others_keep_their_tools_after_the_account_that_lists_them_has_ended_and_the_node_has_restarted()
    {
        await node.ConnectAsync(_ada);
        Provider.Revoke("admin");

        await node.RestartAsync();

        await Wait.UntilAsync(() => node.Log.Text, log => log.Contains("keeps its last list of tools"));
        (await node.CallAsync(_ada, "tickets.mine")).ShouldBe("listed");
        (await Should.ThrowAsync<AgentNetException>(() => node.Get<ConnectionClient>().ConnectAsync("tickets"))).Message.ShouldContain(AccountNode.Link);
    }

    [Theory]
    [InlineData("token", true)]
    [InlineData("tickets.mine", false)]
    public async Task Forgetting_a_person_is_refused_while_an_undo_needs_their_consent(string undo, bool consents)
    {
        await node.SubmitAsync(_ada, "book", undo);
        await node.WaitForQuestionAsync(_ada);

        var refusal = await Should.ThrowAsync<AgentNetException>(ForgetAsync);

        refusal.Code.ShouldBe("undo-unfinished");
        if (consents) await node.ConnectAsync(_ada);
        else await node.Get<RetryClient>().RetryAsync(refusal.Message.Split(' ')[^2], new RetryOptions { GiveUp = true, Confirm = true });
        (await ForgetAsync()).Tasks.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task Forgetting_a_person_waits_for_an_undo_that_has_its_token()
    {
        await node.ConnectAsync(_ada);
        await node.SubmitAsync(_ada, "book", "tickets.mine");
        await node.WaitForQuestionAsync(_ada);

        (await ForgetAsync()).Tasks.ShouldBe(3);
    }

    private Task<ForgetResult> ForgetAsync() => node.Get<ConversationClient>().ForgetPersonAsync(_ada).WaitAsync(TimeSpan.FromMinutes(1));
}
