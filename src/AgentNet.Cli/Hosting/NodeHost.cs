using System.Net.Sockets;
using AgentNet.Common.Compatibility;
using AgentNet.Dashboard;
using AgentNet.Joining;
using AgentNet.ReadyAgents;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Cli.Hosting;

/// <summary>Runs a node in this process, with the agents that come with the product.</summary>
internal static class NodeHost
{
    public const int UsualPort = 8080;
    public const string UsualUrl = "http://localhost:8080";

    // Logs go to standard error, since standard output is for results, which programs may parse. (A node for production prints no results, and
    // logs to standard output.) DataProtection would warn that the keys for cookies, which are in the data folder, are not encrypted.
    private static readonly Dictionary<string, string?> Quiet = new()
    {
        ["Logging:Console:LogToStandardErrorThreshold"] = "Trace",
        ["Logging:LogLevel:Default"] = "Warning",
        ["Logging:LogLevel:Microsoft.AspNetCore.DataProtection"] = "Error",
    };

    /// <summary>Starts a node, and returns when it accepts tasks.</summary>
    /// <param name="url">The address at which it listens, unless the settings name another one.</param>
    /// <param name="isQuiet">Whether to log only warnings and errors.</param>
    /// <param name="isTyped">Whether the address was given on the command line, and so overrides the settings.</param>
    /// <param name="isDeployed">Whether the node waits for a store that is in use, and may use one of production. A developer wants an error instead.</param>
    /// <param name="configure">Changes which files the agents may use.</param>
    public static async Task<WebApplication> StartNodeAsync(
        this CommandContext context, string url, bool isQuiet, bool isTyped = false, bool isDeployed = false, Action<ReadyAgentsOptions>? configure = null)
    {
        // Only our own sources count, and not an appsettings.json that happens to be in the current folder. So no file needs to be watched.
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, Args = ["--hostBuilder:reloadConfigOnChange=false"] });
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddSettings(context.Typed, isQuiet ? Quiet : null);
        if (isTyped) builder.Configuration["urls"] = url;

        // The command may use another data folder than the settings name.
        builder.Configuration["AgentNet:DataFolder"] = context.Options.DataFolder;
        if (builder.Configuration["urls"] is null && builder.Configuration["http_ports"] is null) builder.WebHost.UseUrls(url);
        if (!context.Options.Check) FreePorts.Check(builder.Configuration["urls"] ?? "");

        // These categories would log several lines for each request and health check, and repeat our own messages.
        builder.Logging
            .AddFilter("Microsoft.AspNetCore", LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.Critical)

            // When a start is interrupted, the host logs a critical failure because its background services stop.
            .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", level => level == LogLevel.Critical && !context.CancellationToken.IsCancellationRequested);
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.Services.AddSentenceEmbeddings();
        if (!isDeployed && FindDefaultsOfProgram(context.Options) is { } defaults) builder.Configuration[DefaultSettings.Key] = defaults;
        HoconFile.ApplyDefaults(builder.Configuration);
        builder.AddAgentNet(net => net.AddReadyAgents(configure).AddConfiguredAgents());

        var app = builder.Build();
        app.Services.GetRequiredService<AgentNetOptions>().IsForDevelopment = !isDeployed;
        foreach (var warning in HoconSections.FindUnknown(builder.Configuration)) app.Logger.LogWarning("{Warning}", warning);

        // Parts of the start do not watch the token. They end when the application stops.
        using var stopping = context.CancellationToken.Register(app.Lifetime.StopApplication);
        try
        {
            app.MapAgentNet();
            app.MapAgentNetDashboard();
            app.MapGet("/", () => Results.Redirect($".{DashboardHosting.Path}/")).ExcludeFromDescription();
            await app.StartAsync(context.CancellationToken);
            await app.WaitUntilReadyAsync(context.CancellationToken);
            return app;
        }
        catch (Exception failure)
        {
            // The host throws again what its background services have thrown, which would hide the reason.
            await app.StopAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await app.DisposeAsync();
            if (failure is not (IOException or SocketException)) throw;
            throw new AgentNetException("invalid-setting", $"The node cannot listen at {builder.Configuration["urls"]}: {failure.Message}. Choose another address with --set urls=http://localhost:8080", failure);
        }
    }

    /// <summary>Waits until the node is stopped or removed from its cluster, and returns the exit code.</summary>
    public static async Task<int> WaitForEndAsync(this WebApplication app, CancellationToken stop)
    {
        await app.WaitForShutdownAsync(stop);
        await app.DisposeAsync();
        return Environment.ExitCode;
    }

    /// <summary>
    /// Returns the defaults of the local program that a node for development joins, since the node may become its coordinator.
    /// Beside a program with defaults before 0.4, the node keeps its own.
    /// </summary>
    private static string? FindDefaultsOfProgram(AgentNetOptions options)
    {
        if (options.NamesDefaults) return null;

        var defaults = options.Join?.OriginalString == AgentNetOptions.LocalNetwork
            ? LocalNode.FindNewest()?.Defaults
            : LocalNode.FindProgramOn(options.DataFolder)?.Defaults;
        return Change.DevNodesFollowProgram.IsIn(defaults) ? defaults : null;
    }

    /// <summary>Leaves signals to Program.cs, which handles them for all commands.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
