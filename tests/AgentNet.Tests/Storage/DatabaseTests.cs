using System.Net;
using System.Net.Sockets;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using Npgsql;

namespace AgentNet.Tests.Storage;

public sealed class DatabaseTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("replicated")]
    [InlineData("Host=db")]
    public void Warming_up_needs_no_database(string? database)
    {
        var options = new AgentNetOptions { Database = database, DataFolder = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()) };

        Database.WarmUp(options);

        Directory.Exists(options.DataFolder).ShouldBeFalse();
    }

    [Fact]
    public void A_node_adds_no_options_that_a_pooler_would_refuse() => Read("Host=db").Options.ShouldBeNull();

    [Fact]
    public void Three_nodes_and_one_more_during_an_update_fit_into_the_connections_of_PostgreSQL()
    {
        var (nodes, connections, reserved) = (4, 100, 3);
        ((Read("Host=db").MaxPoolSize + 1) * nodes).ShouldBeLessThan(connections - reserved);
    }

    [Fact]
    public void A_write_that_takes_too_long_fails_even_if_PostgreSQL_confirms_it_when_it_is_cancelled() =>
        Read("Host=db;Cancellation Timeout=2000").CancellationTimeout.ShouldBe(-1);

    [Theory]
    [InlineData("Maximum Pool Size=50", 50)]
    [InlineData("MaxPoolSize=50", 50)]
    [InlineData("Minimum Pool Size=50", 50)]
    public void The_user_may_choose_how_many_connections_a_node_uses(string setting, int connections) =>
        Read($"Host=db;{setting}").MaxPoolSize.ShouldBe(connections);

    [Theory]
    [InlineData("Host=db", false, null, GssEncryptionMode.Disable)]
    [InlineData("Host=db", true, null, GssEncryptionMode.Prefer)]
    [InlineData("Host=db", false, "require", GssEncryptionMode.Prefer)]
    [InlineData("Host=db;GSS Encryption Mode=Prefer", false, null, GssEncryptionMode.Prefer)]
    [InlineData("postgresql://db?gssencmode=require", false, null, GssEncryptionMode.Require)]
    public void Kerberos_is_tried_only_if_the_machine_has_it_or_the_user_asks_for_it(
        string connection, bool isInstalled, string? variable, GssEncryptionMode mode)
    {
        var settings = PostgresAddress.Parse(connection);

        PostgresKerberos.DisableIfMissing(settings, isInstalled, variable);

        settings.GssEncryptionMode.ShouldBe(mode);
    }

    [Theory]
    [InlineData("Database=agentnet")]
    [InlineData("Host=db;Hots=db")]
    [InlineData("Host=db;Maximum Pool Size=0")]
    [InlineData("Host=db;Target Session Attributes=primary")]
    public void A_wrong_connection_string_is_refused_at_once(string connection) =>
        Should.Throw<AgentNetException>(() => Read(connection)).Code.ShouldBe("invalid-setting");

    [Fact]
    public void A_database_that_is_away_is_called_so_and_a_node_that_is_stopped_does_not_wait_for_it()
    {
        using var unused = new TcpListener(IPAddress.Loopback, 0);
        unused.Start();
        var port = ((IPEndPoint)unused.LocalEndpoint).Port;
        unused.Stop();

        var database = new Database(new AgentNetOptions { Database = $"Host=127.0.0.1;Port={port}" });
        Should.Throw<OperationCanceledException>(() => database.WaitUntilAvailable(new CancellationToken(canceled: true)));
        Should.Throw<AgentNetException>(database.Initialize).Code.ShouldBe("store-unavailable");
    }

    private static NpgsqlConnectionStringBuilder Read(string connection) => new(new Database(new AgentNetOptions { Database = connection }).ConnectionString);
}
