using AgentNet.EntityFrameworkCore;

namespace AgentNet;

/// <summary>Adds an outbox to a model of Entity Framework Core, and its relay to a node. See docs/durable/outbox.md.</summary>
public static class OutboxHosting
{
    /// <summary>Adds the table of the outbox to the model. Call it in OnModelCreating, and add a migration.</summary>
    public static ModelBuilder AddAgentNetOutbox(this ModelBuilder model, string table = "AgentNetOutbox", string? schema = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        OutboxEntry.Configure(model.Entity<OutboxEntry>().ToTable(table, schema));
        return model;
    }

    /// <summary>Sends the committed tasks and signals of this context to the cluster. Any number of nodes may do so for the same database.</summary>
    public static AgentNetBuilder AddOutbox<TContext>(this AgentNetBuilder net, Action<OutboxOptions>? configure = null)
        where TContext : DbContext
    {
        if (net.Services.Any(service => service.ServiceType == typeof(OutboxRelay<TContext>)))
            throw new InvalidOperationException($"The outbox of {typeof(TContext).Name} is added twice. Remove one call of AddOutbox.");

        var options = new OutboxOptions();
        configure?.Invoke(options);
        options.Check();
        net.Services
            .AddSingleton(services => ActivatorUtilities.CreateInstance<OutboxRelay<TContext>>(services, options))
            .AddHostedService(services => services.GetRequiredService<OutboxRelay<TContext>>())
            .AddContextCheck(services => services.GetRequiredService<OutboxRelay<TContext>>().StartingAsync(CancellationToken.None))
            .ConfigureDbContext<TContext>((services, db) => db.AddInterceptors(services.GetRequiredService<OutboxRelay<TContext>>().Interceptor));
        return net;
    }
}
