using System.Data.Common;
using System.Diagnostics;

namespace AgentNet.Node.Updates;

/// <summary>
/// Runs the check in place of a program, and ends the process. It begins inside the Build method of the host, as the tools of Entity Framework do,
/// since many programs migrate their database right after that.
/// </summary>
internal sealed class CheckProcess(AgentNetOptions options) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    /// <summary>Earlier releases refuse this setting, so they do not start as a node when they are asked for a check.</summary>
    public const string Variable = "AgentNet__Check";

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The variable also counts for a program whose configuration does not read variables.</summary>
    public static bool IsWanted(AgentNetOptions options) => options.Check || Environment.GetEnvironmentVariable(Variable) == "true";

    public static void TakeOver(IServiceCollection services, AgentNetOptions options)
    {
        services.AddUpdateCheck();
        DiagnosticListener.AllListeners.Subscribe(new CheckProcess(options));

        // A host that does not report its Build gets no further than its first hosted service.
        services.Insert(0, ServiceDescriptor.Singleton(RunAndExit));
    }

    public void OnNext(DiagnosticListener listener)
    {
        if (listener.Name == "Microsoft.Extensions.Hosting") listener.Subscribe(this);
    }

    public void OnNext(KeyValuePair<string, object?> happened)
    {
        if (happened is { Key: "HostBuilt", Value: IHost host } && host.Services.GetService<AgentNetOptions>() == options) RunAndExit(host.Services);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static IHostedService RunAndExit(IServiceProvider services)
    {
        var last = Task.Run(() => RunAsync(services)).GetAwaiter().GetResult();
        Console.Out.WriteLine(last.Write());
        Environment.Exit(last.Report?.ExitCode ?? CheckReport.NotRun);
        throw new UnreachableException();
    }

    private static async Task<CheckMessage> RunAsync(IServiceProvider services)
    {
        try
        {
            var check = services.GetRequiredService<UpdateCheck>();
            var running = Task.Run(() => check.RunAsync(listsAll: false, CancellationToken.None));
            while (!running.IsCompleted)
            {
                Console.Out.WriteLine(new CheckMessage(check.Done, check.Total).Write());
                await Task.WhenAny(running, Task.Delay(ProgressInterval, TimeProvider.System));
            }

            return new CheckMessage(check.Done, check.Total, await running);
        }
        catch (Exception error)
        {
            // An exception that left Build could be caught, and the program would go on.
            var message = error is DbException ? $"The store cannot be read: {error.Message}" : error.Message;
            return new CheckMessage(Code: (error as AgentNetException)?.Code ?? UpdateCheck.Failed, Error: message);
        }
    }
}
