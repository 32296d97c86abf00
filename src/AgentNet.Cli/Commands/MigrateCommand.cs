using System.CommandLine;
using System.Data.Common;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;

namespace AgentNet.Cli.Commands;

internal static class MigrateCommand
{
    public static CliCommand Create()
    {
        var grant = new Option<string[]>("--grant") { HelpName = "ROLE", Description = "Give this role the rights that a node needs. It keeps them in later migrations" };
        var print = new Option<bool>("--print") { Description = "Print the SQL, and change nothing" };
        var command = new CliCommand("migrate", "Creates or upgrades the tables in PostgreSQL, also while nodes are running", "agentnet migrate --grant shop")
        {
            grant, print,
        };
        command.SetAction(context =>
        {
            try
            {
                using var database = Open(context.Options, isForOwner: context.Get(print));
                if (database.Schema.HasStore) database.OpenForReading();
                var (migration, schema) = (PostgresMigration.Plan(database, context.Get(grant) ?? []), database.Schema.Name);
                var script = migration.ToScript(schema);
                if (!context.Get(print)) migration.Run(database, context.Tell, context.CancellationToken);
                context.Print(
                    new { schema, changes = migration.Changes, roles = migration.Roles, isApplied = !context.Get(print), script },
                    context.Get(print) ? script.TrimEnd() : Describe(migration, schema));
            }
            catch (DbException refused) when (refused.LacksPrivilege())
            {
                throw new AgentNetException(
                    "store-unavailable",
                    $"PostgreSQL has refused a change: {refused.Message}. Put the owner's connection string into AgentNet:Database, or hand them the output of --print.");
            }
            catch (DbException failure)
            {
                throw new AgentNetException("store-unavailable", $"The migration has failed: {failure.Message}. Check AgentNet:Database. It is safe to run it again.");
            }
        });
        return command;
    }

    private static Database Open(AgentNetOptions options, bool isForOwner)
    {
        using (var named = new Database(options))
        {
            if (!named.IsPostgres)
            {
                throw new AgentNetException(
                    "invalid-request", "Only a store in PostgreSQL is migrated by hand: nodes upgrade the others themselves. Set AgentNet:Database, or use --config.");
            }

            if (isForOwner) options.DatabaseSchema ??= PostgresMigration.FindOwnersSchema(named);
        }

        return new Database(options);
    }

    private static string Describe(PostgresMigration migration, string schema) =>
        (migration.Changes.Count == 0 ? $"The schema '{schema}' is up to date." : $"Made {migration.Changes.Count} changes in the schema '{schema}'.")
        + (migration.Roles.Count == 0 ? " If nodes sign in as another role, add --grant ROLE." : $" Nodes can sign in as {string.Join(" or ", migration.Roles)}.");
}
