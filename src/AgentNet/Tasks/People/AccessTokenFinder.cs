using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Tasks.People;

/// <summary>Finds the token of a task's person, or writes the question that asks for their consent. See docs/secure/oauth.md.</summary>
internal sealed class AccessTokenFinder(IServiceScopeFactory scopes, StoreFormat format, IOAuthAccounts? accounts = null)
{
    /// <summary>The answers to the question. "done" proves nothing: the task only looks for the token again.</summary>
    public const string Done = "done", Cancel = "cancel";

    /// <exception cref="PermanentTaskException">The task has no person.</exception>
    public static AccessTokenRequest RequestOf(TaskRequest task, string connection) => task.Person != ""
        ? new AccessTokenRequest(connection, TenantId.TenantOf(task.Id), task.Person)
        : throw new PermanentTaskException("person-required", $"'{connection}' is used with the account of a person, and this task has none.");

    public static PermanentTaskException Declined(string connection) =>
        new("consent-declined", $"The person has declined to connect their {connection} account.");

    public async Task<string?> FindAsync(AccessTokenRequest request, CancellationToken cancellationToken) =>
        await FindInSourcesAsync(request, cancellationToken) ?? await FindInAccountAsync(request, cancellationToken);

    /// <summary>Returns another token than one that is valid but lacks a scope. Unlike a rejected token, that one is neither refreshed nor deleted.</summary>
    public async Task<string?> FindOtherAsync(AccessTokenRequest request, string token, CancellationToken cancellationToken)
    {
        var found = await FindInSourcesAsync(request with { Rejected = token }, cancellationToken) ?? await FindInAccountAsync(request, cancellationToken);
        return found == token ? null : found;
    }

    /// <inheritdoc cref="IOAuthAccounts.DemandScopesAsync"/>
    public async Task<bool> DemandScopesAsync(AccessTokenRequest request, IReadOnlyList<string> demanded, CancellationToken cancellationToken) =>
        accounts is not null && await Retry.WhileUnavailableAsync(() => accounts.DemandScopesAsync(request, demanded, cancellationToken), cancellationToken);

    public Uri? FindLink(AccessTokenRequest request) => accounts?.FindLink(request);

    /// <summary>The text repeats the link, for clients that show only text.</summary>
    /// <exception cref="PermanentTaskException">The person has no way to consent.</exception>
    public EditableQuestion CreateQuestion(AccessTokenRequest request, bool lacksScope = false)
    {
        var link = FindLink(request) ?? throw new PermanentTaskException(
            "token-missing", $"There is no token of this person for '{request.Connection}', and this program has no OAuth settings to ask for one.");
        format.Require(Feature.AccessTokens);
        var text = lacksScope
            ? $"Connect your {request.Connection} account again, and grant the missing permission"
            : $"Connect your {request.Connection} account to continue";
        return new EditableQuestion($"{text}: {link.OriginalString}", [Done, Cancel]) { Link = link };
    }

    private async Task<string?> FindInSourcesAsync(AccessTokenRequest request, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        foreach (var source in scope.ServiceProvider.GetServices<IAccessTokenSource>())
            if (await source.FindTokenAsync(request, cancellationToken) is { Length: > 0 } token && token != request.Rejected) return token;

        return null;
    }

    private async Task<string?> FindInAccountAsync(AccessTokenRequest request, CancellationToken cancellationToken) =>
        accounts is null ? null : await Retry.WhileUnavailableAsync(() => accounts.FindTokenAsync(request, cancellationToken), cancellationToken);
}
