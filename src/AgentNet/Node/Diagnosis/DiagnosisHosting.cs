namespace AgentNet.Diagnosis;

internal static class DiagnosisHosting
{
    public static IServiceCollection AddDiagnosis(this IServiceCollection services, IConfiguration configuration) => services
        .AddHostedService<HeldTaskMetrics>()
        .AddStartCheck(provider => ActivatorUtilities.CreateInstance<SettingWarnings>(provider, configuration).Log());
}
