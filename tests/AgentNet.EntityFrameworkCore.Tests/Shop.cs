using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace AgentNet.EntityFrameworkCore.Tests;

/// <summary>An application on a test network. Its clock stands still, so the relay polls only when a test advances it.</summary>
public abstract class Shop : IDisposable, IAsyncLifetime
{
    private readonly List<AsyncServiceScope> _scopes = [];
    private readonly ConcurrentQueue<string> _log = [];

    internal ShopDatabase Database { get; } = new ShopDatabase().Create();

    protected TestNetwork Network { get; private set; } = null!;

    protected IEnumerable<string> Log => _log;

    protected bool HasRelay { get; set; } = true;

    protected TaskClient Tasks => Network.Services.GetRequiredService<TaskClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var scope in _scopes) await scope.DisposeAsync();
        if (Network is not null) await Network.DisposeAsync();
    }

    public void Dispose()
    {
        Database.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts the application, and returns a context of it.</summary>
    protected async Task<ShopDb> StartAsync(Action<IServiceCollection>? addContext = null, params (string Key, string Value)[] settings)
    {
        var options = new TestNetworkOptions();
        foreach (var (key, value) in settings) options.Settings[key] = value;
        Network = await TestNetwork.StartAsync(
            net =>
            {
                net.AddAgent<Shipper>();
                if (HasRelay) net.AddOutbox<ShopDb>();
                net.Services.AddLogging(logging => logging.AddProvider(new Logger(_log)));
                (addContext ?? (services => services.AddDbContext<ShopDb>(Database.Use)))(net.Services);
            },
            options);
        await SettleAsync();
        return OpenContext();
    }

    protected ShopDb OpenContext()
    {
        _scopes.Add(Network.Services.CreateAsyncScope());
        var services = _scopes[^1].ServiceProvider;
        return services.GetService<ShopDb>() ?? services.GetRequiredService<IDbContextFactory<ShopDb>>().CreateDbContext();
    }

    protected Task SettleAsync() => Network.AdvanceAsync(TimeSpan.Zero);

    /// <summary>Returns the ids of all tasks, in the order in which the network has accepted them.</summary>
    protected async Task<List<string>> FindTaskIdsAsync()
    {
        await SettleAsync();
        return [.. (await Tasks.FindAsync(new FindTasks { Limit = 1000 })).OrderBy(task => task.Number).Select(task => task.Request.Id)];
    }

    private sealed class Logger(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, Microsoft.Extensions.Logging.EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Enqueue($"{logLevel}: {formatter(state, exception)}");

        public void Dispose()
        {
        }
    }
}
