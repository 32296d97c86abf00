using AgentNet.Diagnosis;
using AgentNet.Gateway.Access;

namespace AgentNet.Gateway.Diagnosis;

/// <summary>Shows operators what is wrong now, and what happened before.</summary>
internal static class DiagnosisEndpoints
{
    public static void AddFindings(this IServiceCollection services) => services
        .AddWithInternalConstructor<NetworkDiagnosis>()
        .AddHostedService(node => node.GetRequiredService<NetworkDiagnosis>());

    public static void MapDiagnosis(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/findings", (NetworkDiagnosis diagnosis, CancellationToken stop) => diagnosis.FindAsync(stop))
            .WithSummary("What is wrong with the network now, and what to do about it, the worst first. An empty list when nothing is wrong.");
    }
}
