using System.Transactions;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace AgentNet.Tests.Storage;

/// <summary>What needs no failover. The stories of tests/Cluster have real ones.</summary>
public sealed class PostgresConnectorTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void This_version_of_Npgsql_lets_a_node_cut_its_connections() => PostgresSocket.IsSupported.ShouldBeTrue();

    [Fact]
    public async Task A_write_stays_if_the_transaction_of_the_application_is_rolled_back()
    {
        var database = _folder.CreateStore();

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await database.WriteAsync([StoredSettings.Save("order", "shipped")]);
            database.Read(db => db.FindSetting("order")).ShouldBe("shipped");
        }

        database.Read(db => db.FindSetting("order")).ShouldBe("shipped");
    }

    [Fact]
    public void Each_data_source_gets_the_changes_of_the_program_but_joins_no_transaction()
    {
        var setup = CreateSetup(new ConfigurationManager(), source =>
        {
            source.ConnectionStringBuilder.ApplicationName = "shop";
            source.ConnectionStringBuilder.Enlist = true;
        });
        var configured = new NpgsqlConnectionStringBuilder("Host=db1,db2;Enlist=true;Target Session Attributes=primary");
        var host = new PostgresHost("db2", configured, Database.DefaultPoolSize, setup, (_, _, _) => { });

        foreach (var source in (NpgsqlDataSource[])[host.Pooled, host.Unpooled, host.Plain])
        {
            var settings = new NpgsqlConnectionStringBuilder(source.ConnectionString);
            (settings.Host, settings.ApplicationName, settings.Enlist).ShouldBe(("db2", "shop", false));
        }
    }

    [Fact]
    public void Tokens_together_with_a_password_are_refused()
    {
        var setup = CreateSetup(new ConfigurationManager(), source => source.UsePasswordProvider(_ => "token", (_, _) => ValueTask.FromResult("token")));
        var host = new PostgresHost("db", new NpgsqlConnectionStringBuilder("Host=db;Password=old"), Database.DefaultPoolSize, setup, (_, _, _) => { });

        Should.Throw<AgentNetException>(() => host.Pooled).Code.ShouldBe("invalid-setting");
    }

    [Fact]
    public void A_new_password_is_read_from_a_file_that_nobody_watches_once_the_file_is_whole()
    {
        var file = Path.Combine(_folder.Path, "settings.json");
        File.WriteAllText(file, """{ "AgentNet": { "Database": "Host=db;Password=one" } }""");
        var setup = CreateSetup(new ConfigurationBuilder().AddJsonFile(file).Build(), _ => { });

        File.WriteAllText(file, """{ "AgentNet": { "Data""");
        setup.ReadSettings().ShouldBeNull();

        File.WriteAllText(file, """{ "AgentNet": { "Database": "postgresql://shop:two@db/shop" } }""");
        setup.ReadSettings()!.Password.ShouldBe("two");
    }

    private static PostgresSetup CreateSetup(IConfiguration configuration, Action<NpgsqlDataSourceBuilder> configure) =>
        new(new ServiceCollection().BuildServiceProvider(), configuration, [new PostgresSetup.Hook((source, _) => configure(source))]);
}
