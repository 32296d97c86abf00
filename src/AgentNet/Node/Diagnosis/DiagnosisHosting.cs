using AgentNet.Common;

namespace AgentNet.Node.Diagnosis;

internal static class DiagnosisHosting
{
    public static IServiceCollection AddDiagnosis(this IServiceCollection services, IConfiguration configuration) => services
        .AddHostedService<HeldTaskMetrics>()
        .AddSingleton<RuleFindings>()
        .AddSingleton<DefaultsCheck>()
        .AddStartCheck(provider => ActivatorUtilities.CreateInstance<SettingWarnings>(provider, configuration).Log());
}
