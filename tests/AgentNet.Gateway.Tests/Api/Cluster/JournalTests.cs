using System.Data.Common;
using AgentNet.Storage;
using LinqToDB.Data;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Cluster;

[Collection(nameof(GatewayNode))]
public sealed class JournalTests(GatewayNode node)
{
    [Fact]
    public void The_journal_refuses_a_turn_that_another_coordinator_has_written()
    {
        using var db = node.Services.GetRequiredService<Database>().Open();
        using var transaction = db.BeginTransaction();

        Action write = () => db.Execute("""
            INSERT INTO journal(created, deleted, persistence_id, sequence_number, message)
            SELECT created, deleted, persistence_id, sequence_number, message FROM journal WHERE persistence_id = 'coordinator'
            """);

        Should.Throw<DbException>(write).Message.ShouldContain("UNIQUE");
    }
}
