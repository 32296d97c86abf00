using AgentNet.Storage.Postgres;
using Npgsql;

namespace AgentNet.Tests.Storage;

public sealed class PostgresToolsTests
{
    [Theory]
    [InlineData("Host=db;Username=agentnet", "PGPORT", "5432")]
    [InlineData("Host=db;Username=agentnet", "PGDATABASE", "agentnet")]
    [InlineData("Host=one,[::1]:5433,three;Port=5434", "PGHOST", "one,::1,three")]
    [InlineData("Host=one,[::1]:5433,three;Port=5434", "PGPORT", "5434,5433,5434")]
    [InlineData("Host=/var/run/postgresql", "PGHOST", "/var/run/postgresql")]
    [InlineData("Host=one,two;Target Session Attributes=prefer-primary", "PGTARGETSESSIONATTRS", "primary")]
    [InlineData("Host=db;Password=secret", "PGPASSWORD", "secret")]
    [InlineData("Host=db;Passfile=/etc/pgpass", "PGPASSFILE", "/etc/pgpass")]
    [InlineData("Host=db;Options=-c role=owner", "PGOPTIONS", "-c role=owner")]
    [InlineData("Host=db;Timeout=3", "PGCONNECT_TIMEOUT", "3")]
    [InlineData("Host=db;SSL Mode=VerifyCA", "PGSSLMODE", "verify-ca")]
    [InlineData("Host=db;SSL Mode=VerifyFull", "PGSSLROOTCERT", "authorities")]
    [InlineData("Host=db;SSL Certificate=node.crt;SSL Key=node.key", "PGSSLCERT", "node.crt")]
    [InlineData("Host=db;SSL Certificate=node.crt;SSL Key=node.key", "PGSSLKEY", "node.key")]
    [InlineData("Host=db;Channel Binding=Require", "PGCHANNELBINDING", "require")]
    [InlineData("Host=db;Require Auth=ScramSHA256, MD5", "PGREQUIREAUTH", "scram-sha-256,md5")]
    [InlineData("Host=db", "PGPASSWORD", null)]
    public void Pg_dump_connects_as_nodes_do(string connection, string variable, string? value) =>
        PostgresTools.Translate(new NpgsqlConnectionStringBuilder(connection), "authorities")[variable].ShouldBe(value);

    [Theory]
    [InlineData("SSL Password=secret", "SSL Password")]
    [InlineData("SSL Certificate=node.pfx", "SSL Certificate")]
    [InlineData("Root Certificate=ca.PFX", "Root Certificate")]
    [InlineData("Check Certificate Revocation=true", "Check Certificate Revocation")]
    public void What_pg_dump_cannot_do_is_refused_by_name(string setting, string name) =>
        Should.Throw<AgentNetException>(() => PostgresTools.Dump($"Host=db;{setting}")).Message.ShouldContain($"'{name}'");
}
