using AgentNet.Diagnosis;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Access;

/// <summary>
/// Decides whether an API without keys serves the programs on its machine. A proxy that adds no headers looks like such a
/// program, so outside of Development this needs <see cref="GatewayOptions.AllowWithoutKeys"/>.
/// </summary>
internal sealed class KeylessAccess(
    GatewayOptions gateway, AgentNetOptions node, MappedRoutes mapped, IWebHostEnvironment environment, IConfiguration configuration,
    ILogger<KeylessAccess> logger)
{
    public const string Setting = $"{GatewayOptions.Section}:{nameof(GatewayOptions.AllowWithoutKeys)}";

    private const AgentNetRoutes PublicParts = AgentNetRoutes.Health | AgentNetRoutes.OpenApi;

    /// <summary>The answer to a request without a key, or null if it may pass.</summary>
    public Problem? Refusal => NeedsSetting && gateway.AllowWithoutKeys == false
        ? new Problem(
            "api-closed",
            $"The API has no keys, so it is closed in the environment {environment.EnvironmentName}. Set Gateway:ApiKeys, "
            + $"or {Setting}=true to give all programs on this machine full access. "
            + "To develop, start the program with --environment Development.")
        : null;

    private bool NeedsSetting => !gateway.HasSignIn && !node.IsForDevelopment && !environment.IsDevelopment();

    private bool HasProtectedRoutes => mapped.HasDashboard || (mapped.Parts & ~PublicParts) != AgentNetRoutes.None;

    /// <summary>Reports an API that is open although no setting says so.</summary>
    public Finding? Find() => NeedsSetting && HasProtectedRoutes && gateway.AllowWithoutKeys is null
        ? new Finding(
            "api-open", "access", FindingLevel.Warning, "",
            $"The API is open without a key in the environment {environment.EnvironmentName}",
            "Each program on this machine has full access, and can answer approvals. So can each client of a local proxy "
            + $"that adds no headers. Set Gateway:ApiKeys, or {Setting}=true if this is intended.")
        : null;

    public void Log()
    {
        if (Find() is { } open) logger.LogWarning("{Summary}. {Detail}", open.Summary, open.Detail);

        // A program may close its API on purpose, for example if only its hosted workers use it.
        if (HasProtectedRoutes && Refusal is { } closed && configuration[Setting] is null) logger.LogWarning("{Warning}", closed.Message);
    }
}
