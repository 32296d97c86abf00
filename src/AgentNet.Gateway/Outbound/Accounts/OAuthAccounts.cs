using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Common;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.People;
using AgentNet.Tasks.People;
using Duende.IdentityModel.Client;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Connects, refreshes and disconnects the accounts of people. It keeps nothing in memory, so any node can do the next step.</summary>
internal sealed class OAuthAccounts(
    IConfiguration configuration, AgentNetOptions node, IServiceProviderIsService services, AccountStore store, ConnectionStore providers,
    PrivateNetworkGuard guard, TimeProvider clock, IHostApplicationLifetime lifetime, ILogger<OAuthAccounts> logger) : IOAuthAccounts
{
    private static readonly TimeSpan ConsentLifetime = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan RefreshMargin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // Long enough for the provider's metadata, the refresh itself, and a slow store.
    private static readonly TimeSpan RefreshLease = (3 * OAuthHttp.RequestTimeout) + TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, OAuthClient> _clients = ReadSettings(configuration, node, services.IsService(typeof(IAccessTokenSource))).ToDictionary(
        one => one.Key, one => new OAuthClient(one.Key, one.Value, node, providers, guard, clock, logger), StringComparer.OrdinalIgnoreCase);

    public IEnumerable<string> Names => _clients.Keys.Order(StringComparer.Ordinal);

    public IEnumerable<(string Name, Uri Url)> RedirectUrls => _clients.Values.Select(client => (client.Name, client.RedirectUrl));

    /// <summary>Names a person in a link. It is no secret, and grants nothing.</summary>
    public static string MarkOf(AccessTokenRequest account) => PersonId.MarkOf($"{account.Tenant} {account.Person}");

    public Uri? FindLink(AccessTokenRequest request) =>
        _clients.TryGetValue(request.Connection, out var client) ? new Uri(new Uri(client.RedirectUrl, $"connect?for={MarkOf(request)}").AbsoluteUri) : null;

    public async Task<string?> FindTokenAsync(AccessTokenRequest request, CancellationToken cancellationToken)
    {
        while (await FindGrantAsync(request, cancellationToken) is var (row, grant))
        {
            var now = clock.GetUtcNow();
            if (grant.AccessToken != request.Rejected && now < grant.RefreshAt) return grant.AccessToken;

            if (grant.RefreshToken is null) await store.TryReplaceAsync(row, row: null, cancellationToken);
            else if (now < grant.LeasedUntil) await Task.Delay(PollInterval, cancellationToken);
            else if (await TryRefreshAsync(request, row, grant).WaitAsync(cancellationToken) is { } token) return token;
        }

        return null;
    }

    public async Task<bool> DemandScopesAsync(AccessTokenRequest request, IReadOnlyList<string> scopes, CancellationToken cancellationToken)
    {
        var isNew = true;
        await ChangeDemandedScopesAsync(
            request,
            grant =>
            {
                var added = scopes.Except((grant.Details ?? ClientOf(request).Configured).Scopes).ToList();
                isNew = added.Count > 0;
                return [.. (grant.DemandedScopes ?? []).Union(added).TakeLast(BearerChallenge.MaxScopes)];
            },
            cancellationToken);
        return isNew;
    }

    public async Task<bool> IsConnectedAsync(AccessTokenRequest account, CancellationToken cancellationToken) =>
        await FindGrantAsync(account, cancellationToken) is not null;

    /// <summary>Returns the address of the provider's page. An earlier consent that is still open ends, so a person has at most one row for it.</summary>
    public async Task<string> BeginConsentAsync(AccessTokenRequest account, CancellationToken cancellationToken)
    {
        // The new tokens replace the old ones, so they need their scopes too.
        var (client, grant) = (ClientOf(account), (await FindReadableGrantAsync(account, cancellationToken))?.Grant);
        var details = await client.PrepareConsentAsync([.. grant?.Details?.Scopes ?? [], .. grant?.DemandedScopes ?? []], cancellationToken);
        var consent = new Consent(CreateSecret(), CreateSecret(), clock.GetUtcNow() + ConsentLifetime, client.Terms, details);
        var address = await client.CreateAuthorizeUrlAsync(details, consent.State, consent.Verifier);
        await store.SaveAsync(CreateRow(account, consent), cancellationToken);
        return address;
    }

    /// <summary>Uses up a state, and stores the tokens for the code. The state is looked up among the rows of this person, so no other can use it.</summary>
    /// <param name="code">Null if the provider has returned an error.</param>
    /// <param name="issuer">Null if the provider has not named itself.</param>
    public async Task EndConsentAsync(AccessTokenRequest account, string state, string? code, string? issuer)
    {
        var (client, stop) = (ClientOf(account), lifetime.ApplicationStopping);
        var row = await store.FindAsync(account.Tenant, account.Person, NameOf<Consent>(account), stop) ?? throw Invalid();
        var consent = row.Read<Consent>();
        var isOpen = CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(state), Encoding.UTF8.GetBytes(consent.State))
            && clock.GetUtcNow() < consent.ExpiresAt
            && (consent.Terms is null ? !client.NeedsDetails : consent.Terms == client.Terms);

        // The row stays until the tokens replace it, so they are not stored if the person is forgotten meanwhile.
        var used = CreateRow(account, consent with { ExpiresAt = DateTimeOffset.MinValue });
        if (!isOpen || !await store.TryReplaceAsync(row, used, stop)) throw Invalid();
        if (code is null)
        {
            // A scope that the person or the provider refuses would also spoil each later consent.
            await ChangeDemandedScopesAsync(account, _ => [], stop);
            return;
        }

        var (tokens, details) = await client.RedeemAsync(consent.Details ?? client.Configured, code, consent.Verifier, issuer) ?? throw Invalid();
        var grant = Renew(new Grant(client.Terms, "", RefreshToken: null, RefreshAt: default) { Details = details }, tokens);
        if (!await store.TryReplaceAsync(used, CreateRow(account, grant), stop)) throw Invalid();

        static AgentNetException Invalid() =>
            new("consent-invalid", "This sign-in has expired, was used already, or was begun by another user. Open the link again.");
    }

    /// <summary>Deletes the tokens, and then asks the provider to revoke them.</summary>
    public async Task DisconnectAsync(AccessTokenRequest account, CancellationToken cancellationToken)
    {
        var found = await FindGrantAsync(account, cancellationToken);
        await store.DeleteAsync(account.Tenant, account.Person, [NameOf<Consent>(account), NameOf<Grant>(account)], cancellationToken);
        try
        {
            var client = ClientOf(account);
            if (found is var (_, grant)) await client.RevokeAsync(grant.Details ?? client.Configured, grant.RefreshToken ?? grant.AccessToken);
        }
        catch (HttpRequestException failure)
        {
            logger.LogWarning("The tokens of a user were deleted, but not revoked. {Reason}", failure.Message);
        }
    }

    private static IEnumerable<KeyValuePair<string, ConnectionOptions>> ReadSettings(IConfiguration configuration, AgentNetOptions node, bool hasSource)
    {
        var all = AgentNetOptions.ReadEach<ConnectionOptions>(configuration, ConnectionOptions.Section);
        foreach (var (name, settings) in all) OAuthSettings.Check(name, settings, node, hasSource);
        return all.Where(one => one.Value.RedirectUrl is not null);
    }

    private static string CreateSecret() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    /// <summary>
    /// A provider that rotates refresh tokens revokes them all when one is used twice. So a node leases the row first, and stores the answer even if the
    /// task is cancelled. Returns null if the row has changed or was deleted.
    /// </summary>
    private async Task<string?> TryRefreshAsync(AccessTokenRequest account, AccountStore.Row row, Grant grant)
    {
        var (client, stop) = (ClientOf(account), CancellationToken.None);
        var leased = CreateRow(account, grant with { LeasedUntil = clock.GetUtcNow() + RefreshLease });
        if (!await store.TryReplaceAsync(row, leased, stop)) return null;

        var next = grant;
        try
        {
            next = await client.RefreshAsync(grant.Details ?? client.Configured, grant.RefreshToken!) is { } tokens ? Renew(grant, tokens) : null;
        }
        finally
        {
            var nextRow = next is null ? null : CreateRow(account, next);
            if (!await Retry.WhileUnavailableAsync(() => store.TryReplaceAsync(leased, nextRow, stop), lifetime.ApplicationStopped)) next = null;
        }

        return next?.AccessToken;
    }

    /// <summary>Waits for a running refresh, which would lose its new tokens if the row changed.</summary>
    private async Task ChangeDemandedScopesAsync(AccessTokenRequest account, Func<Grant, string[]> change, CancellationToken cancellationToken)
    {
        while (await FindReadableGrantAsync(account, cancellationToken) is var (row, grant))
        {
            var scopes = change(grant);
            if (scopes.SequenceEqual(grant.DemandedScopes ?? [])) return;

            if (clock.GetUtcNow() < grant.LeasedUntil) await Task.Delay(PollInterval, cancellationToken);
            else if (await store.TryReplaceAsync(row, CreateRow(account, grant with { DemandedScopes = scopes }), cancellationToken)) return;
        }
    }

    /// <summary>A new consent must be able to replace a grant whose key is gone.</summary>
    private async Task<(AccountStore.Row Row, Grant Grant)?> FindReadableGrantAsync(AccessTokenRequest account, CancellationToken cancellationToken)
    {
        try
        {
            return await FindGrantAsync(account, cancellationToken);
        }
        catch (AgentNetException unreadable) when (unreadable.Code == "payload-sealed")
        {
            return null;
        }
    }

    private async Task<(AccountStore.Row Row, Grant Grant)?> FindGrantAsync(AccessTokenRequest account, CancellationToken cancellationToken) =>
        _clients.TryGetValue(account.Connection, out var client)
        && await store.FindAsync(account.Tenant, account.Person, NameOf<Grant>(account), cancellationToken) is { } row
        && row.Read<Grant>() is var grant && grant.Terms == client.Terms ? (row, grant) : null;

    /// <summary>The refresh token stays valid if the provider sends no new one.</summary>
    private Grant Renew(Grant grant, TokenResponse tokens)
    {
        var life = TimeSpan.FromSeconds(tokens.ExpiresIn);
        var refreshAt = life <= TimeSpan.Zero ? DateTimeOffset.MaxValue : clock.GetUtcNow() + (life > 2 * RefreshMargin ? life - RefreshMargin : life / 2);
        var refreshToken = tokens.RefreshToken is { Length: > 0 } rotated ? rotated : grant.RefreshToken;
        return grant with { AccessToken = tokens.AccessToken!, RefreshToken = refreshToken, RefreshAt = refreshAt, LeasedUntil = default };
    }

    private OAuthClient ClientOf(AccessTokenRequest account) => _clients.GetValueOrDefault(account.Connection)
        ?? throw new AgentNetException("unknown-connection", $"There is no account '{account.Connection}' to connect.");

    private AccountStore.Row CreateRow<T>(AccessTokenRequest account, T value) => store.Create(account.Tenant, account.Person, NameOf<T>(account), value);

    private string NameOf<T>(AccessTokenRequest account) => $"{(typeof(T) == typeof(Grant) ? "grant" : "consent")} {ClientOf(account).Name}";

    /// <summary>A consent for which the person is at the provider's page. Release 0.3 stores neither terms nor details.</summary>
    private sealed record Consent(string State, string Verifier, DateTimeOffset ExpiresAt, string? Terms = null, GrantDetails? Details = null);

    /// <param name="LeasedUntil">Until this time, a node is refreshing the tokens.</param>
    private sealed record Grant(string Terms, string AccessToken, string? RefreshToken, DateTimeOffset RefreshAt, DateTimeOffset LeasedUntil = default)
    {
        public GrantDetails? Details { get; init; }

        /// <summary>The scopes that the server has missed in a call. The next consent asks for them.</summary>
        public string[]? DemandedScopes { get; init; }
    }
}
