using System.Reflection;
using System.Runtime.InteropServices;
using AgentNet;
using Npgsql;
using Support;

namespace Benchmarks;

/// <summary>Runs the commands of docs/benchmarks.md, each in a new process and on a new database, and writes their figures into the page.</summary>
internal sealed class BenchmarkPage(NpgsqlConnection server, string connection)
{
    private const string Page = "docs/benchmarks.md";
    private const string Placeholder = "CONNECTION";

    private static readonly Assembly Product = typeof(AgentNetBuilder).Assembly;

    // A run that was interrupted continues with these outputs, if the product's build is the same.
    private static readonly string Outputs = $".artifacts/benchmarks/{Product.ManifestModule.ModuleVersionId}";

    /// <param name="heading">The only section to measure; null for all.</param>
    public static async Task WriteAsync(string connection, string? heading)
    {
        if (Product.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration != "Release")
            throw new InvalidOperationException("The page has the figures of a Release build: use dotnet run -c Release.");

        var commands = PageText.FindCommands(PageText.FindSection(await File.ReadAllTextAsync(Page), heading));
        await using var server = new NpgsqlConnection(connection);
        await server.OpenAsync();
        Directory.CreateDirectory(Outputs);
        var page = new BenchmarkPage(server, connection);
        Dictionary<string, string> outputs = [];
        foreach (var command in commands)
        {
            Console.WriteLine($"[{outputs.Count + 1}/{commands.Count}] {command}");
            outputs[command] = await page.ReadOrRunAsync(command);
        }

        var text = await File.ReadAllTextAsync(Page);
        var section = PageText.FindSection(text, heading);
        await File.WriteAllTextAsync(Page, text.Replace(section, PageText.Fill(section, outputs, DescribeMachine(server))));
        Console.WriteLine($"Wrote {Page}. To measure this build again, delete the outputs in {Outputs}.");
    }

    private async Task<string> ReadOrRunAsync(string command)
    {
        var file = $"{Outputs}/{command}.txt";
        if (!File.Exists(file)) await File.WriteAllTextAsync(file, await RunAsync(command));
        return await File.ReadAllTextAsync(file);
    }

    private async Task<string> RunAsync(string command)
    {
        var database = new NpgsqlConnectionStringBuilder(connection) { Database = $"benchmarks_{Guid.NewGuid():n}" };
        await ExecuteAsync($"CREATE DATABASE {database.Database}");
        try
        {
            return await Programs.ReadOwnAsync([.. command.Split(' ').Select(word => word == Placeholder ? database.ConnectionString : word)]);
        }
        finally
        {
            await ExecuteAsync($"DROP DATABASE {database.Database} WITH (FORCE)");
        }
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var command = new NpgsqlCommand(sql, server);
        await command.ExecuteNonQueryAsync();
    }

    private static string DescribeMachine(NpgsqlConnection server)
    {
        var processor = File.Exists("/proc/cpuinfo")
            ? File.ReadLines("/proc/cpuinfo").FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[1].Trim()
            : null;
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30;
        return $"""
            measured  {DateTime.UtcNow:yyyy-MM-dd}, with a Release build and the defaults of {TestDefaults.Release}
            machine   {Environment.ProcessorCount} cores ({processor ?? $"{RuntimeInformation.ProcessArchitecture}"}), {memory} GiB of memory
            software  {RuntimeInformation.OSDescription}, {RuntimeInformation.FrameworkDescription}, PostgreSQL {server.PostgreSqlVersion}
            """;
    }
}
