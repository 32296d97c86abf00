namespace AgentNet.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPeople(this IServiceCollection services) => services.AddSingleton<InboxClient>();
}
