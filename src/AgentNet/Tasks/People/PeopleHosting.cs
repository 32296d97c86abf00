using AgentNet.Audit;
using AgentNet.Tasks;

namespace AgentNet.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPeople(this IServiceCollection services) => services
        .AddSingleton<AccountStore>()
        .AddSingleton<AccessTokenFinder>()
        .AddSingleton(provider => new InboxClient(provider.GetRequiredService<TaskClient>(), provider.GetRequiredService<IRequiredActor<Coordinator>>())
        {
            Audit = provider.GetRequiredService<AuditLog>(),
        });
}
