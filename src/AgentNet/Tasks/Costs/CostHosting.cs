using AgentNet.Common;

namespace AgentNet.Tasks.Costs;

internal static class CostHosting
{
    public static IServiceCollection AddCosts(this IServiceCollection services) => services.AddSingleton<CostStore>().AddLeaderJob<ForgottenCostCleaner>();
}
