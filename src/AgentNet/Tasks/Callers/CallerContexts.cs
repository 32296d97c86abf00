using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Claims;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.Tasks.Callers;

/// <summary>Stores the user, culture and ambient values of a caller with its task, and gives them to each attempt.</summary>
internal sealed class CallerContexts(
    CallerOptions chosen, AgentNetOptions options, PayloadSeal seal, IServiceProvider program, ILogger<CallerContexts> logger)
{
    public const string NotCarried = "not-carried";

    // These describe a token, and not its user.
    private static readonly string[] ProtocolClaims = ["iss", "aud", "exp", "nbf", "iat", "jti", "sid", "nonce", "amr", "auth_time", "at_hash"];

    private readonly bool _isOn = chosen.IsChosen || options.Has(Change.CallerTravels);
    private readonly ConcurrentDictionary<string, bool> _reported = [];

    /// <summary>The callers on this node that wait for their tasks, by the stored ids of these.</summary>
    public ConcurrentDictionary<string, WaitingCaller> Waiting { get; } = [];

    // An outbox may be written before the node has started.
    private PayloadStore Payloads => field ??= program.GetRequiredService<PayloadStore>();

    private StoreFormat Format => field ??= program.GetRequiredService<StoreFormat>();

    private static bool HasOwnCulture =>
        CultureInfo.CurrentCulture.Name != (CultureInfo.DefaultThreadCurrentCulture ?? CultureInfo.InstalledUICulture).Name;

    /// <summary>Adds the current caller to a request that has its stored id. The coordinator passes it on to sub-tasks.</summary>
    public void AddTo(TaskRequest task)
    {
        if (task is not { ParentId: "", RetryOf.Count: 0, IsQuestion: false }) return;

        var tenant = Tenant.Current;
        if (tenant.IsUndecided && task.Person == "" && RequestUser.Current?.User is not null) WarnOfLostUser(task.Capability);
        if (tenant.IsAtWork)
            task.Caller ??= tenant.WorkedTask is { Caller: { } known } work && StoredCaller.OwnerOf(work) == StoredCaller.OwnerOf(task) ? known : null;
        else if (_isOn && (tenant.IsUndecided || tenant.IsRestricted))
            task.Caller ??= Write(task);
        if (task.Caller is not null) task.Caller = Payloads.Seal(task.Id, task.Caller);
    }

    /// <summary>Asks all carriers for their present values.</summary>
    /// <param name="services">The scope of the caller, unless that is the one of its request.</param>
    public CarriedCaller Capture(IServiceProvider? services = null)
    {
        var caller = new CarriedCaller { User = RequestUser.Current?.User };
        var carriers = FindCarriers(services ?? RequestUser.Current?.Services);
        using var scope = carriers is null ? program.CreateScope() : null;
        foreach (var carrier in carriers ?? FindCarriers(scope!.ServiceProvider)!) carrier.Capture(caller);
        return caller;
    }

    /// <summary>Returns null if there is nothing to store.</summary>
    public Payload? Write(TaskRequest task, CarriedCaller? caller = null)
    {
        if (!(RequestUser.Current is not null || chosen.HasCarriers || HasOwnCulture) || !Format.CanUse(Feature.Callers)) return null;

        // Forgetting the user would not find their data in a task of the application, or of another person.
        if (!IsOfCaller(task))
        {
            if (caller is { User: not null }) WarnOfOtherPerson(task.Capability);
            return null;
        }

        caller ??= Capture();
        var isSealed = seal.AllNodesUse(Feature.Callers);
        var stored = new StoredCaller(StoredCaller.OwnerOf(task), CultureInfo.CurrentCulture.Name, CultureInfo.CurrentUICulture.Name)
        {
            User = caller.User?.Identities.Select(one => StoredIdentity.Of(one, claim => chosen.Carries(claim, one, isSealed))).ToArray(),
            Values = caller.Values.Count == 0 ? null : new(caller.Values),
            Site = caller.Site,
            Tokens = caller.Tokens?.ToDictionary(token => token.Key, token => chosen.CarriesTokens && isSealed ? token.Value : null),
        };
        if (caller.User is { } user && !_reported.ContainsKey("claims")) WarnOfClaims(user);

        var content = JsonSerializer.SerializeToUtf8Bytes(stored, ChatInput.Json);
        return content.Length <= PayloadStore.MaxInlineSize ? PayloadStore.ToInline(content) : throw new AgentNetException(
            "payload-too-large",
            $"The claims, tokens and values of the caller have {content.Length} bytes, and at most {PayloadStore.MaxInlineSize} can travel with "
            + "a task. Carry fewer, and load the others in ICallerCarrier.RefreshAsync.");
    }

    /// <summary>Reads and refreshes the caller of a task. Returns the code that makes it current, which an async method cannot do for its caller.</summary>
    public async Task<Action?> LoadAsync(TaskRequest task, IServiceProvider scope, CancellationToken cancellationToken)
    {
        var stored = JsonSerializer.Deserialize<StoredCaller>((await Payloads.ReadAsync(task.Caller, cancellationToken)).Span, ChatInput.Json)!;
        if (stored.Owner != StoredCaller.OwnerOf(task)) return null;

        var caller = stored.ToCaller();
        var carriers = scope.GetServices<ICallerCarrier>().ToList();
        foreach (var carrier in carriers) await carrier.RefreshAsync(caller, cancellationToken);
        return () =>
        {
            CultureInfo.CurrentCulture = FindCulture(stored.Culture) ?? CultureInfo.CurrentCulture;
            CultureInfo.CurrentUICulture = FindCulture(stored.UICulture) ?? CultureInfo.CurrentUICulture;
            foreach (var carrier in carriers) carrier.Restore(caller);
        };
    }

    public void WarnOfHeader(string name)
    {
        if (!_reported.TryAdd($"header {name}", true)) return;

        logger.LogWarning(
            "A task has looked up the header {Header}, which is not stored with tasks ({Code}). If its code needs the value, add an ICallerCarrier.",
            name,
            NotCarried);
    }

    private static bool IsOfCaller(TaskRequest task)
    {
        var tenant = Tenant.Current;
        if (task.Person != tenant.Person) return false;
        if (RequestUser.Current is not { User: not null } request) return true;

        // The program itself names a user whose claims have no id.
        var user = request.ActIn(tenant);
        return task.Person != "" && (user.Obstacle?.Code == "person-required" || user.Person == task.Person);
    }

    /// <summary>Returns null if there is no scope, or the code has outlived it.</summary>
    private static IEnumerable<ICallerCarrier>? FindCarriers(IServiceProvider? scope)
    {
        try
        {
            return scope?.GetServices<ICallerCarrier>();
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    private CultureInfo? FindCulture(string name)
    {
        try
        {
            return CultureInfo.GetCultureInfo(name);
        }
        catch (CultureNotFoundException)
        {
            if (_reported.TryAdd($"culture {name}", true))
                logger.LogWarning("Tasks from the culture {Culture} run without it ({Code}). Turn InvariantGlobalization off.", name, NotCarried);
            return null;
        }
    }

    private void WarnOfClaims(ClaimsPrincipal user)
    {
        var missing = user.Identities.SelectMany(one => one.Claims.Where(claim => !chosen.Carries(claim, one, isSealed: false)))
            .Where(claim => !CallerOptions.IsCredential(claim)).Select(claim => claim.Type).Except(ProtocolClaims).ToList();
        if (missing.Count == 0 || !_reported.TryAdd("claims", true)) return;

        logger.Log(
            chosen.Claims is null ? LogLevel.Warning : LogLevel.Information,
            "The claims {Claims} are not stored with tasks ({Code}). Name those that your tools read in net.CarryClaims(...), or call it without any.",
            string.Join(", ", missing),
            NotCarried);
    }

    private void WarnOfOtherPerson(string capability)
    {
        if (!_reported.TryAdd($"person {capability}", true)) return;

        logger.LogWarning(
            "Runs of '{Capability}' do not belong to the signed-in user, so their tools find no user after a crash or a wait ({Code}). "
            + "Call the agent outside of CurrentPerson.Use and Suppress.",
            capability,
            NotCarried);
    }

    private void WarnOfLostUser(string capability)
    {
        if (!_reported.TryAdd($"user {capability}", true)) return;

        logger.LogWarning(
            "A signed-in request has submitted '{Capability}' with the application's rights, so its users share threads. CurrentPerson.Use "
            + "is lost at each 'yield return'. Name the defaults of 0.5, or use CurrentPerson.Suppress() if this is intended.",
            capability);
    }
}
