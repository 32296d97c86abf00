using AgentNet.Storage;
using AgentNet.Tasks;
using LinqToDB.Data;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace AgentNet.Tests.Storage;

public sealed class SharedConnectionsStoreTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public async Task A_node_shrinks_its_pool_to_the_limit_of_its_database_while_it_works()
    {
        var options = TestProfile.StoreOptions(_folder.Path);
        var settings = new NpgsqlConnectionStringBuilder(options.Database);
        settings.Remove("Maximum Pool Size");
        await using (var owner = NpgsqlDataSource.Create(settings))
        {
            await using var create = owner.CreateCommand($"CREATE DATABASE {options.DatabaseSchema} CONNECTION LIMIT 20");
            await create.ExecuteNonQueryAsync();
        }

        var builder = TestHost.CreateBuilder(_folder.Path, ("AgentNet:Defaults", TestDefaults.Newest));
        builder.Configuration["AgentNet:Database"] = $"{settings};Database={options.DatabaseSchema}";
        builder.AddAgentNet(net => net.AddAgent("echo", "echo", (string text) => text));
        using var host = builder.Build();
        await host.StartNodeAsync();
        var (database, tasks) = (host.Services.GetRequiredService<Database>(), host.Services.GetRequiredService<TaskClient>());

        await Wait.UntilAsync(
            async () =>
            {
                (await tasks.CallAsync<string>("echo", "hello")).ShouldBe("hello");
                return new NpgsqlConnectionStringBuilder(database.Connector.Host.Pooled.ConnectionString).MaxPoolSize;
            },
            size => size == 8);

        var sessions = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => database.ReadAsync(
            db => db.ExecuteAsync<int>("SELECT pg_backend_pid() FROM pg_sleep(0.1)"))));
        sessions.Distinct().Count().ShouldBeInRange(1, 8);
        await host.StopAsync();
    }
}
