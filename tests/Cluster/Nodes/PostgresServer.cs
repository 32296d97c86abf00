using System.Diagnostics;
using Npgsql;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A PostgreSQL server for the tests, with its own data folder.</summary>
internal sealed class PostgresServer : IDisposable
{
    private const string User = "postgres";

    private readonly int _port = Ports.Take();
    private readonly string _programs;
    private string _folder;
    private Process? _server;

    private PostgresServer(string programs, string folder) => (_programs, _folder) = (programs, folder);

    public string Folder => _folder;

    public int Port => _port;

    public bool IsRunning => _server is { HasExited: false };

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username={User};Database={User}";

    /// <summary>Starts a server. Returns null if PostgreSQL is not installed.</summary>
    public static async Task<PostgresServer?> StartAsync(string folder)
    {
        const string Versions = "/usr/lib/postgresql";
        if (!Directory.Exists(Versions) || Directory.GetDirectories(Versions).Max() is not { } newest) return null;

        var server = await CreateAsync(Path.Combine(newest, "bin"), folder);
        if (await server.RunAsync("initdb", "-D", folder, "-U", User, "-A", "trust", "--no-sync") != 0)
            throw new StoryFailedException($"initdb failed, see {folder}.log");
        await server.StartAsync();
        return server;
    }

    public async Task StartAsync()
    {
        _server = Start("postgres", "-D", _folder, "-p", $"{_port}", "-h", "127.0.0.1", "-k", "", "-c", "max_connections=300");
        while (await RunAsync("pg_isready", "-h", "127.0.0.1", "-p", $"{_port}") != 0)
        {
            if (_server.HasExited) throw new StoryFailedException($"PostgreSQL did not start, see {_folder}.log");
            await Task.Delay(50);
        }
    }

    /// <summary>Creates a database, and returns its connection string.</summary>
    public async Task<string> CreateDatabaseAsync(string name, string options = "")
    {
        await AskAsync($"CREATE DATABASE {name} {options}");
        return new NpgsqlConnectionStringBuilder(ConnectionString) { Database = name }.ConnectionString;
    }

    /// <summary>Runs a statement, and returns the first value of its result.</summary>
    public async Task<object?> AskAsync(string sql, string database = User)
    {
        // A pooled connection may be closed already, if a story has killed the server.
        await using var connection = new NpgsqlConnection($"{ConnectionString};Database={database};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Starts a standby, which copies this server and then follows it.</summary>
    public async Task<PostgresServer> StartStandbyAsync(string name)
    {
        var standby = await CreateAsync(_programs, $"{_folder}-{name}");
        if (await standby.RunAsync("pg_basebackup", "-d", $"host=127.0.0.1 port={_port} user={User} application_name={name}", "-D", standby._folder, "-R", "-c", "fast", "--no-sync") != 0)
            throw new StoryFailedException($"pg_basebackup failed, see {standby._folder}.log");
        await standby.StartAsync();
        return standby;
    }

    /// <summary>Deletes the data of this server, and makes it a standby of the server at a port.</summary>
    public async Task FollowAsync(int port, string slot)
    {
        Kill();
        Directory.Delete(_folder, recursive: true);
        await CreateAsync(_programs, _folder);
        string[] options = ["--create-slot", "--slot", slot, "--write-recovery-conf", "--checkpoint", "fast", "--no-sync"];
        if (await RunAsync("pg_basebackup", ["-d", $"host=127.0.0.1 port={port} user={User}", "-D", _folder, .. options]) != 0)
            throw new StoryFailedException($"pg_basebackup failed, see {_folder}.log");
        await StartAsync();
    }

    /// <summary>Promotes a standby, and gives it the address of this server, which is dead.</summary>
    public async Task FailOverAsync(PostgresServer standby)
    {
        standby.Kill();
        _folder = standby._folder;
        await StartAsync();
        if (await RunAsync("pg_ctl", "promote", "-D", _folder) != 0) throw new StoryFailedException($"pg_ctl failed, see {_folder}.log");
    }

    /// <summary>Returns the size of all databases.</summary>
    public int GetMegabytes() =>
        (int)(new DirectoryInfo(Path.Combine(_folder, "base")).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) >> 20);

    /// <summary>Kills the server with all its processes, as when its machine fails.</summary>
    public void Kill()
    {
        if (_server is not { HasExited: false }) return;

        SendToAll(Signal.Kill);
        _server.WaitForExit();
    }

    /// <summary>Makes the server silent: its connections stay open, and nothing answers.</summary>
    public void Freeze() => SendToAll(Signal.Stop);

    public void Dispose() => Kill();

    private static async Task<PostgresServer> CreateAsync(string programs, string folder)
    {
        await Process.Start("install", ["-d", "-m", "700", .. Environment.IsPrivilegedProcess ? new[] { "-o", User } : [], folder]).WaitForExitAsync();
        return new PostgresServer(programs, folder);
    }

    private void SendToAll(Signal signal)
    {
        // The first process cannot start others while it is frozen.
        Programs.Send(_server!.Id, Signal.Stop);
        var children = File.ReadAllText($"/proc/{_server.Id}/task/{_server.Id}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        foreach (var process in children.Select(int.Parse).Append(_server.Id)) Programs.Send(process, signal);
    }

    private async Task<int> RunAsync(string program, params string[] arguments)
    {
        using var process = Start(program, arguments);
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    // PostgreSQL refuses to run as root.
    private Process Start(string program, params string[] arguments) => Programs.Start(
        _folder + ".log",
        [.. Environment.IsPrivilegedProcess ? ["setpriv", "--reuid", User, "--regid", User, "--clear-groups"] : Array.Empty<string>(), Path.Combine(_programs, program), .. arguments]);
}
