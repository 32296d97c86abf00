using AgentNet.Agents;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common;
using AgentNet.Definitions;
using AgentNet.Models;
using AgentNet.Models.Callers;
using AgentNet.Models.Notes;
using AgentNet.Models.Replays;
using AgentNet.Models.Teams;
using AgentNet.Models.Updates;
using AgentNet.ReadyAgents.Models;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AgentNet;

/// <summary>Adds agents of Microsoft Agent Framework to the cluster.</summary>
public static class ModelAgentHosting
{
    // As base64, such a file still fits into a request to a node.
    private const int LargestFileSize = 20 << 20;

    private static readonly string[] UsualFileTypes = ["image/png", "image/jpeg", "image/gif", "image/webp", "application/pdf", "text/*"];

    /// <summary>
    /// Adds an agent that answers texts, such as chatClient.AsAIAgent(name: "writer", instructions: "You write release notes.").
    /// It offers one capability, which has the same name. As "writer@alice" it remembers its thread with Alice.
    /// </summary>
    /// <param name="tools">Capabilities of the cluster that its model may use, in addition to the agent's own functions.</param>
    /// <example><code>
    /// var support = chatClient.AsAIAgent(name: "support", instructions: "Help customers with their orders.");
    /// builder.AddAgentNet(defaults: "0.5", net => net.AddAgent(support));
    /// </code></example>
    public static AgentNetBuilder AddAgent(this AgentNetBuilder net, AIAgent agent, params string[] tools) =>
        net.AddAgent(agent, options => options.Tools = tools);

    /// <summary>Adds an agent with options, such as the files that it can read.</summary>
    public static AgentNetBuilder AddAgent(this AgentNetBuilder net, AIAgent agent, Action<AIAgentOptions> configure)
    {
        var name = agent.Name ?? throw new ArgumentException("The agent has no name. Give it one: AsAIAgent(name: \"writer\", ...).");
        var options = new AIAgentOptions { Description = agent.Description ?? "" };
        configure(options);
        if (options.Memory == MemoryScope.Person && PersonMemory.FindObstacle(agent, name) is { } obstacle) throw new ArgumentException(obstacle);

        return Add(net, name, _ => agent, options, agent.GetService<ChatClientAgent>()?.Instructions);
    }

    /// <summary>Adds an agent that is created for each task, with the services of that task.</summary>
    public static AgentNetBuilder AddAgent(
        this AgentNetBuilder net, string name, Func<IServiceProvider, AIAgent> create, string description = "", params string[] tools) =>
        Add(net, name, create, new AIAgentOptions { Description = description, Tools = tools });

    /// <summary>Adds an agent that is created for each task, with options such as the files that it can read.</summary>
    public static AgentNetBuilder AddAgent(this AgentNetBuilder net, string name, Func<IServiceProvider, AIAgent> create, Action<AIAgentOptions> configure)
    {
        var options = new AIAgentOptions();
        configure(options);
        return Add(net, name, create, options);
    }

    /// <summary>Adds each model of the configuration section "Models" as a keyed <see cref="IChatClient"/>, and "default" also without a key.</summary>
    public static AgentNetBuilder AddConfiguredModels(this AgentNetBuilder net) => net.AddModels();

    /// <summary>Adds the agents of the configuration section "Agents". Each has instructions, a model and tools.</summary>
    public static AgentNetBuilder AddConfiguredAgents(this AgentNetBuilder net)
    {
        net.AddModels();
        foreach (var section in net.Configuration.GetSection(ModelAgentOptions.Section).GetChildren())
        {
            var agent = AgentNetOptions.Read<ModelAgentOptions>(net.Configuration, section.Path);
            if (!agent.Enabled) continue;

            var model = net.FindModel(agent.Model)
                ?? throw new AgentNetException("invalid-setting", $"{section.Path} needs the model '{agent.Model}', which does not exist. Set Models:{agent.Model}:Endpoint and Models:{agent.Model}:Name.");

            try
            {
                if (NamedCallRule.Of(section.Key, agent) is { } rule) net.Services.AddSingleton(rule);
                Add(
                    net,
                    section.Key,
                    services => services.GetRequiredKeyedService<IChatClient>(model).AsAIAgent(agent.Instructions, section.Key, agent.Description),
                    agent,
                    agent.Instructions);
            }
            catch (ArgumentException wrong)
            {
                throw new AgentNetException("invalid-setting", $"{section.Path} cannot be an agent: {wrong.Message}", wrong);
            }
        }

        return net;
    }

    private static AgentNetBuilder Add(
        AgentNetBuilder net, string name, Func<IServiceProvider, AIAgent> create, AIAgentOptions options, string? instructions = null)
    {
        var types = options.FileTypes is ["none"] ? [] : options.FileTypes ?? UsualFileTypes;
        if (types.FirstOrDefault(type => type.Split('/') is not [{ Length: > 0 }, { Length: > 0 }]) is { } wrong)
            throw new ArgumentException($"FileTypes of '{name}' has '{wrong}', which is not a media type. Write it like image/png or image/*.");
        if (options.MaxFileSize is < 1 or > LargestFileSize)
            throw new ArgumentException($"MaxFileSize of '{name}' is {options.MaxFileSize}. Use 1 to {LargestFileSize} bytes.");

        if (options is not ModelAgentOptions) NamedCallRule.CheckNone(name, net.Configuration);
        HiddenAgents.CheckKey(net.Services, name);
        net.Services.TryAddSingleton<TeamWarnings>();
        net.Services.AddHostedService<RetiredMemberFinder>().AddHostedService<BuildCheck>();
        if (net.Services.All(service => service.ServiceType != typeof(ReplayableAgent))) net.Services.AddStartCheck(BuildCheck.CheckFramework);
        net.Services.AddSingleton(new AddedTools(
            name, options.Tools, services => ToolNames.ListAsync(create(services), options, services.GetRequiredService<AgentCatalog>())));
        ReplayableAgent.Add(net, name, create, options.Tools);
        return net.AddAgent(AgentDefinition.Of(
            new AgentAttribute(name) { Tags = ["model"] },
            options.Description,
            typeof(ModelAgent).GetMethod(nameof(ModelAgent.AnswerAsync))!,
            services => ActivatorUtilities.CreateInstance<ModelAgent>(services, create(services), options),
            new FileLimits(types, options.MaxFileSize),
            instructions));
    }
}
