using AgentNet.Models;
using AgentNet.Models.Text;
using AgentNet.ReadyAgents.Calculation;
using AgentNet.ReadyAgents.Code;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Files.Formats;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Reports;
using AgentNet.ReadyAgents.Search;
using AgentNet.ReadyAgents.Statistics;
using AgentNet.ReadyAgents.Summaries;
using AgentNet.ReadyAgents.Translation;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents;

/// <summary>Adds the agents that come with the product.</summary>
public static class ReadyAgentsHosting
{
    /// <summary>
    /// Adds agents that list, search, measure and summarize documents, write reports, calculate, and run code. With a language model
    /// they also translate: "default" in the section "Models" of the configuration, or any IChatClient added to the services before.
    /// </summary>
    /// <param name="configure">Changes the options that were read from the configuration section "ReadyAgents".</param>
    public static AgentNetBuilder AddReadyAgents(this AgentNetBuilder net, Action<ReadyAgentsOptions>? configure = null)
    {
        var options = AgentNetOptions.Read<ReadyAgentsOptions>(net.Configuration, ReadyAgentsOptions.Section);
        configure?.Invoke(options);
        if (options.LegacyEncoding is { } encoding && LegacyEncoding.Find(encoding) is null)
            throw new AgentNetException("invalid-setting", $"ReadyAgents:LegacyEncoding: there is no encoding '{encoding}'. Write one such as windows-1250 or gb18030.");

        // Wrong roots stop the start, and not the first task.
        _ = new FolderRoots(options.ReadRoots, nameof(options.ReadRoots));
        _ = new FolderRoots(options.WriteRoots, nameof(options.WriteRoots));

        net.Services
            .AddSingleton(options)
            .AddSingleton<FolderAccess>()
            .AddSingleton<DocumentFormats>()
            .AddSingleton<DocumentReader>()
            .AddSingleton<FolderLister>();

        // Agents with a lower MaxConcurrency keep a processor or the disk busy, so more tasks at a time would not be faster.
        net
            .AddAgent<CalculatorAgent>()
            .AddAgent<FilesAgent>()
            .AddAgent<ReporterAgent>()
            .AddAgent<SearchAgent>()
            .AddAgent<StatisticsAgent>()
            .AddAgent<SummarizerAgent>();
        if (Sandbox.IsAvailable) net.AddAgent<SandboxAgent>();
        else net.AddUnavailable("run-code", "It needs an installed .NET runtime: publish the program without --self-contained.");
        return net.AddLanguageModel();
    }

    private static AgentNetBuilder AddLanguageModel(this AgentNetBuilder net)
    {
        if (net.AddModels().FindModel(ModelOptions.Default) is null)
            return net.AddUnavailable("translate", "It needs a language model: set Models:default:Endpoint, such as http://localhost:11434/v1, and Models:default:Name.");

        var options = ModelHosting.ReadModels(net.Configuration).GetValueOrDefault(ModelOptions.Default) ?? new ModelOptions();
        net.Services.AddSingleton(options).AddTransient<LanguageModel>();
        return net.AddAgent<TranslatorAgent>().AddAgent<ClerkAgent>();
    }
}
