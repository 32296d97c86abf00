using System.Diagnostics;
using Npgsql;

namespace Benchmarks;

/// <summary>Runs the programs of the folder Peers, which measure other products with Node.js.</summary>
internal static class PeerPrograms
{
    private const string Folder = "tests/Benchmarks/Peers";

    public static Task MeasureBullMQAsync() => RunAsync(new("node", ["bullmq.js"]));

    public static Task MeasureDbosAsync(string postgres)
    {
        var server = new NpgsqlConnectionStringBuilder(postgres);
        var url = new UriBuilder("postgresql", server.Host, server.Port, server.Database)
        {
            UserName = Uri.EscapeDataString(server.Username ?? ""),
            Password = Uri.EscapeDataString(server.Password ?? ""),
        };
        return RunAsync(new("node", ["--no-deprecation", "dbos.js"]) { Environment = { ["DATABASE_URL"] = url.Uri.AbsoluteUri } });
    }

    private static async Task RunAsync(ProcessStartInfo program)
    {
        program.WorkingDirectory = Folder;
        await Programs.ReadAsync(new("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"]) { WorkingDirectory = Folder });
        Console.WriteLine(await Programs.ReadAsync(program));
    }
}
