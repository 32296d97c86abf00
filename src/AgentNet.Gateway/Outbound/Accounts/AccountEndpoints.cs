using AgentNet.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.People;
using AgentNet.Tasks.People;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>The routes by which people connect and disconnect their accounts. Each acts only for the person who has sent the request.</summary>
internal sealed class AccountEndpoints(OAuthAccounts accounts, InboxClient inbox, AuditLog audit, ILogger<AccountEndpoints> logger)
{
    public static void Map(RouteGroupBuilder group)
    {
        group.MapGet("/", (HttpContext http, CancellationToken stop) => Of(http).ListAsync(stop));
        group.MapDelete("/{name}", (string name, HttpContext http) => Of(http).DisconnectAsync(name, http.RequestAborted));

        // A browser opens these two as pages, and comes from another site.
        var pages = group.MapGroup("/{name}").AllowCookieRedirect().WithMetadata(new PeopleRoutes.OpenedByLink(), new ProblemFormat(AsText));
        pages.MapGet("/connect", (string name, HttpContext http) => Of(http).ConnectAsync(name, http));
        pages.MapGet("/callback", (string name, HttpContext http) => Of(http).ReturnAsync(name, http));
    }

    private static AccountEndpoints Of(HttpContext http) => http.RequestServices.GetRequiredService<AccountEndpoints>();

    private static AccessTokenRequest AccountOf(string name) => new(name, Tenant.Current.Name, Tenant.Current.Person);

    private static IResult AsText(HttpContext http, Problem problem, int status)
    {
        http.Response.Headers["AgentNet-Error"] = problem.Code;
        return Results.Text(problem.Message, statusCode: status);
    }

    private async Task<IResult> ListAsync(CancellationToken stop) => GatewayJson.Answer(
        await Task.WhenAll(accounts.Names.Select(async name => new { name, isConnected = await accounts.IsConnectedAsync(AccountOf(name), stop) })));

    private async Task<IResult> DisconnectAsync(string name, CancellationToken stop)
    {
        await accounts.DisconnectAsync(AccountOf(name), stop);
        Record("accounts.disconnect", name);
        return Results.NoContent();
    }

    private async Task<IResult> ConnectAsync(string name, HttpContext http)
    {
        var account = AccountOf(name);
        if (http.Request.Query["for"] is { Count: > 0 } asked && asked != OAuthAccounts.MarkOf(account))
            throw new AgentNetException(Problem.NotAllowed, "This link is for another user. Sign in as the user who was asked, and open it again.");

        try
        {
            return Results.Redirect(await accounts.BeginConsentAsync(account, http.RequestAborted));
        }
        catch (HttpRequestException failure)
        {
            throw Report(failure.Message);
        }
    }

    private async Task<IResult> ReturnAsync(string name, HttpContext http)
    {
        var (account, query) = (AccountOf(name), http.Request.Query);
        var code = query["code"] is [{ Length: > 0 } given] ? given : null;
        try
        {
            await accounts.EndConsentAsync(account, $"{query["state"]}", code, query["iss"]);
        }
        catch (HttpRequestException failure)
        {
            throw Report(failure.Message);
        }

        // Entra ID also says access_denied if an administrator must approve the application.
        if (code is null && OAuthError.Clean(query["error_description"]) is { } description)
            logger.LogWarning("The OAuth provider of '{Name}' has ended a consent without a code: {Description}", name, description);

        if (code is null && query["error"] != "access_denied")
        {
            var error = Uri.EscapeDataString($"{query["error"]}");
            throw Report($"The OAuth provider of '{name}' has returned '{error}' instead of a code. Check the Scopes and the Resource.");
        }

        if (code is not null) Record("accounts.connect", name);
        await AnswerAsync(account, code is null ? AccessTokenFinder.Cancel : AccessTokenFinder.Done);
        return Results.Text($"Your {name} account is {(code is null ? "not " : "")}connected. You can close this page.");
    }

    /// <summary>Answers all questions of the person that wait for this account, which wakes their tasks.</summary>
    private async Task AnswerAsync(AccessTokenRequest account, string answer)
    {
        // With roles, the inbox would also search the questions of others.
        using var scope = CurrentPerson.Use(account.Person);
        var link = accounts.FindLink(account);
        foreach (var question in (await inbox.GetAsync()).Where(question => question.Link == link))
        {
            try
            {
                await inbox.AnswerAsync(question.Id, answer);
            }
            catch (AgentNetException closed) when (closed.Code is "question-closed" or "unknown-task")
            {
                // Its task has ended meanwhile.
            }
        }
    }

    private void Record(string action, string name) =>
        audit.Record(new AuditEntry(action, name) { Client = Tenant.Current.Mark, Tenant = Tenant.Current.Name });

    /// <summary>The person sees no details of this error, so the log has them.</summary>
    private AgentNetException Report(string reason)
    {
        logger.LogWarning("A user cannot connect their account. {Reason}", reason);
        return new AgentNetException("connection-failed", reason);
    }
}
