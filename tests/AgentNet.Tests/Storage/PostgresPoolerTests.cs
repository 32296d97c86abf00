using AgentNet.Storage.Postgres;

namespace AgentNet.Tests.Storage;

/// <summary>The story "pooler" of tests/Cluster tries a real one.</summary>
public sealed class PostgresPoolerTests
{
    [Theory]
    [InlineData("ep-red-sun-123-pooler.eu-central-1.aws.neon.tech", 5432, "ep-red-sun-123.eu-central-1.aws.neon.tech")]
    [InlineData("aws-0-us-west-1.pooler.supabase.com", 6543, "aws-0-us-west-1.pooler.supabase.com:5432")]
    [InlineData("shop.postgres.database.azure.com", 6432, "shop.postgres.database.azure.com:5432")]
    [InlineData("shop-pooler.example.com", 25061, "the port 25060 and the database 'shop'")]
    public void The_refusal_of_transaction_mode_names_the_address_to_use(string host, int port, string address) =>
        PostgresPooler.Advise(host, port, serverPort: 25060, "shop").ShouldContain(address);
}
