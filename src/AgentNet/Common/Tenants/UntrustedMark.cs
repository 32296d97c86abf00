using System.Collections.Immutable;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Common.Tenants;

/// <summary>The untrusted sources that one attempt or handler has read. See docs/secure/prompt-injection.md.</summary>
/// <param name="atStart">What its code sees at the beginning.</param>
/// <param name="stored">What needs no write, since its task and conversation have it.</param>
/// <param name="store">Writes sources that they lack.</param>
internal sealed class UntrustedMark(
    UntrustedSources? atStart = null, UntrustedSources? stored = null, Func<UntrustedSources, CancellationToken, Task>? store = null)
{
    private static readonly AsyncLocal<UntrustedMark?> CurrentMark = new();

    private UntrustedSources? _seen = atStart;
    private UntrustedSources? _stored = stored;

    /// <summary>The mark of the running code. It is no part of the <see cref="Tenant"/>, since it stays when code changes its person or origin.</summary>
    public static UntrustedMark? Current
    {
        get => CurrentMark.Value;
        set => CurrentMark.Value = value;
    }

    /// <summary>What has reached the code. In a replay, it grows at the same points as the first time.</summary>
    public UntrustedSources? Seen => Volatile.Read(ref _seen);

    /// <summary>Includes what earlier attempts have read, and results that are on their way to the code. New work and call rules get this.</summary>
    public UntrustedSources? All => UntrustedSources.Union(Volatile.Read(ref _stored), Seen);

    public static Task AddToCurrentAsync(UntrustedSources? sources, CancellationToken cancellationToken) =>
        sources is null || Current is not { } mark ? Task.CompletedTask : mark.AddAsync(sources, cancellationToken);

    /// <summary>Called before the code gets untrusted text, so that no crash leaves that text without its mark.</summary>
    public async Task AddAsync(UntrustedSources? sources, CancellationToken cancellationToken)
    {
        await StoreAsync(sources, cancellationToken);
        See(sources);
    }

    public async Task StoreAsync(UntrustedSources? sources, CancellationToken cancellationToken)
    {
        var known = Volatile.Read(ref _stored);
        if (sources is null || UntrustedSources.Except(UntrustedSources.Union(known, sources), known) is not { } added) return;

        if (store is not null) await store(added, cancellationToken);
        ImmutableInterlocked.Update(ref _stored, UntrustedSources.Union, added);
    }

    public void See(UntrustedSources? sources)
    {
        if (sources is not null) ImmutableInterlocked.Update(ref _seen, UntrustedSources.Union, sources);
    }
}
