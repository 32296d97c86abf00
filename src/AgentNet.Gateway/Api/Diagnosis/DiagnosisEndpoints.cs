using AgentNet.Common;
using AgentNet.Diagnosis;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.DataProtection;
using AgentNet.Gateway.Http;
using AgentNet.Node.Diagnosis;

namespace AgentNet.Gateway.Api.Diagnosis;

/// <summary>Shows operators what is wrong now, and what happened before.</summary>
internal static class DiagnosisEndpoints
{
    public static void AddFindings(this IServiceCollection services) => services
        .AddSingleton<UnsharedKeys>()
        .AddWithInternalConstructor<NetworkDiagnosis>()
        .AddHostedService(node => node.GetRequiredService<NetworkDiagnosis>());

    public static void MapDiagnosis(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/findings", FindAsync)
            .WithQuery(ApiParameter.Flag("settings", "Whether to include unsafe settings of the node that answers."))
            .WithSummary("What is wrong with the cluster now, and what to do about it, the worst first. An empty list when nothing is wrong.");
    }

    // Settings are reported only on request, since monitors raise an alert for a list that is not empty.
    private static async Task<IReadOnlyList<Finding>> FindAsync(
        HttpContext http, NetworkDiagnosis diagnosis, DefaultsCheck defaults, KeylessAccess keyless, UnsharedKeys cookies, RuleFindings rules)
    {
        Finding?[] settings = Query.OfAny(http).Flag("settings") ? [keyless.Find(), cookies.Find(), defaults.Find(), .. rules.FindAll()] : [];
        var network = await diagnosis.FindAsync(http.RequestAborted);
        return [.. network.Concat(settings.OfType<Finding>()).OrderByDescending(finding => finding.Level)];
    }
}
