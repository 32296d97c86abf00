using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Testing.Tests;

public sealed class StrayExceptionTests : ILoggerProvider, ILogger
{
    private readonly TaskCompletionSource<string> _logged = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task An_exception_in_async_void_after_a_task_without_a_context_is_logged_and_the_process_lives()
    {
        var ended = new TaskCompletionSource();
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("runner", "run", Run).Services.AddSingleton<ILoggerProvider>(this));
        (await network.RunAsync<string>()).ShouldBe("done");

        ended.SetResult();

        (await _logged.Task.WaitAsync(TimeSpan.FromMinutes(1))).ShouldContain("Code that 'run' has not awaited");

        string Run()
        {
            ThrowLater();
            return "done";
        }

        async void ThrowLater()
        {
            await ended.Task;
            throw new FormatException();
        }
    }

    [Fact]
    public async Task The_exception_of_a_step_that_outlives_its_method_is_logged()
    {
        var (begun, ended) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("runner", "run", RunAsync).Services.AddSingleton<ILoggerProvider>(this));
        (await network.RunAsync<string>()).ShouldBe("done");

        ended.SetException(new FormatException());

        (await _logged.Task.WaitAsync(TimeSpan.FromMinutes(1))).ShouldContain("The step 'mail' has failed");

        async Task<string> RunAsync(TaskContext context)
        {
            _ = context.Steps.OnceAsync("mail", () =>
            {
                begun.SetResult();
                return ended.Task;
            });
            await begun.Task;
            return "done";
        }
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (exception is FormatException) _logged.TrySetResult(formatter(state, exception));
    }

    void IDisposable.Dispose() => _logged.TrySetCanceled();
}
