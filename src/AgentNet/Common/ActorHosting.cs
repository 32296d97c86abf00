using Akka.Cluster.Hosting;

namespace AgentNet.Common;

/// <summary>Registers the actors of a feature beside its services. Within a stage, they start in the order in which they were added.</summary>
internal static class ActorHosting
{
    private enum Stage
    {
        // Any actor may need the proxy of a singleton.
        Proxies,
        Actors,

        // Singletons call agents as soon as they run.
        Singletons,
    }

    /// <summary>Adds an actor that runs on every node, as /user/<paramref name="name"/>.</summary>
    public static IServiceCollection AddActor<TActor>(this IServiceCollection services, string name)
        where TActor : ActorBase => services.AddRequiredActor<TActor>().AddAkkaSetup((akka, _) =>
        akka.WithActors((system, actors, resolver) => actors.Register<TActor>(system.ActorOf(resolver.Props<TActor>(), name))));

    /// <summary>Adds an actor that runs once in the cluster, on the oldest node that is fit. Its host restarts it after a failed write.</summary>
    /// <param name="hasProxy">Whether services can send to it, by <see cref="IRequiredActor{TActor}"/>.</param>
    public static IServiceCollection AddSingletonActor<TActor>(this IServiceCollection services, string name, bool hasProxy = true)
        where TActor : ActorBase
    {
        if (hasProxy) services.AddRequiredActor<TActor>().AddSingleton(new Setup(Stage.Proxies, (akka, _) => akka.WithSingletonProxy<TActor>(name)));
        return services.AddSingleton(new Setup(Stage.Singletons, (akka, _) => akka
            .WithActors((system, _, resolver) => system.ActorOf(Host<SingletonDeputy>(resolver.Props<TActor>()), SingletonDeputy.NameOf(name)))
            .WithSingleton<TActor>(name, (_, _, resolver) => Host<SingletonSeat>(name, resolver.Props<TActor>()), createProxyToo: false)));
    }

    /// <summary>Lets services find an actor in the node's registry, also if the application has one of its own.</summary>
    public static IServiceCollection AddRequiredActor<TActor>(this IServiceCollection services) =>
        services.AddSingleton<IRequiredActor<TActor>>(provider => new RequiredActor<TActor>(ActorRegistry.For(NodeSystem.In(provider))));

    /// <summary>Adds any other configuration of the actor system. It runs once the store is open.</summary>
    public static IServiceCollection AddAkkaSetup(this IServiceCollection services, Action<AkkaConfigurationBuilder, IServiceProvider> configure) =>
        services.AddSingleton(new Setup(Stage.Actors, configure));

    /// <summary>Adds a check that throws for wrong settings, before the node opens its store or joins a network.</summary>
    public static IServiceCollection AddStartCheck(this IServiceCollection services, Action<IServiceProvider> check) =>
        services.AddSingleton(new StartCheck(check));

    public static void RunStartChecks(this IServiceProvider services)
    {
        foreach (var check in services.GetServices<StartCheck>()) check.Run(services);
    }

    public static AkkaConfigurationBuilder WithFeatures(this AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        foreach (var setup in services.GetServices<Setup>().OrderBy(setup => setup.Stage)) setup.Configure(akka, services);
        return akka;
    }

    private static Props Host<THost>(params object[] arguments)
        where THost : SingletonHost => Props.Create<THost>(arguments).WithDispatcher(NodeFitness.Dispatcher);

    private sealed record Setup(Stage Stage, Action<AkkaConfigurationBuilder, IServiceProvider> Configure);

    private sealed record StartCheck(Action<IServiceProvider> Run);
}
