using AgentNet.EntityFrameworkCore;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>Adds what <c>CommitOnceAsync</c> needs to a model of Entity Framework Core and to a node. See docs/durable/exactly-once.md.</summary>
public static class CommitHosting
{
    /// <summary>Adds the table of the commit log to the model. Call it in OnModelCreating, and add a migration.</summary>
    public static ModelBuilder AddAgentNetCommitLog(this ModelBuilder model, string table = "AgentNetCommits", string? schema = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        CommitRow.Configure(model.Entity<CommitRow>().ToTable(table, schema));
        return model;
    }

    /// <summary>Deletes the rows of this context's commit log after their tasks, and erases their results when a thread is forgotten.</summary>
    public static AgentNetBuilder AddCommitLog<TContext>(this AgentNetBuilder net)
        where TContext : DbContext
    {
        if (net.Services.Any(service => service.ServiceType == typeof(CommitCleaner<TContext>))) return net;

        net.Services
            .AddSingleton<CommitCleaner<TContext>>()
            .AddSingleton<ITaskEraser>(services => services.GetRequiredService<CommitCleaner<TContext>>())
            .AddHostedService(services => services.GetRequiredService<CommitCleaner<TContext>>())
            .AddContextCheck(services => services.GetRequiredService<CommitCleaner<TContext>>().CheckAsync(CancellationToken.None));
        return net;
    }
}
