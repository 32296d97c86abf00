using AgentNet.Agents;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.AI.Evaluation.Scores;
using AgentNet.Balancing;
using AgentNet.Orchestration.Questions;
using AgentNet.People;
using AgentNet.Scores;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using AgentNet.Tasks.Callers;

namespace AgentNet;

/// <summary>Configures what this program adds to the cluster.</summary>
public sealed class AgentNetBuilder(IServiceCollection services, IConfiguration configuration, AgentCatalog catalog)
{
    public IConfiguration Configuration => configuration;

    /// <summary>The services that agents can use. Each task gets a new instance of the agent, in its own scope.</summary>
    public IServiceCollection Services => services;

    internal List<Action<AkkaConfigurationBuilder, IServiceProvider>> AkkaConfigurations { get; } = [];

    internal CallerOptions Callers { get; } = new();

    /// <summary>Adds a class with [Agent]. Give it another name to add the same class as a second agent.</summary>
    /// <example><code>
    /// builder.AddAgentNet(defaults: "0.5", net => net.AddAgent&lt;Greeter>());
    ///
    /// [Agent("greeter")]
    /// class Greeter
    /// {
    ///     [Capability("greet")]
    ///     public string Greet(string name) => $"Hello, {name}!";
    /// }
    /// </code></example>
    public AgentNetBuilder AddAgent<TAgent>(string? name = null)
        where TAgent : class
    {
        catalog.Add(AgentDefinition.Of<TAgent>(name));
        return this;
    }

    /// <summary>Adds an agent that is one function, such as (string text) => text.Length.</summary>
    public AgentNetBuilder AddAgent(string name, string capability, Delegate function, string description = "")
    {
        catalog.Add(AgentDefinition.Of(name, capability, function, description));
        return this;
    }

    public AgentNetBuilder AddAgent(AgentDefinition agent)
    {
        catalog.Add(agent);
        return this;
    }

    /// <summary>Explains why this program does not offer a capability: what it needs. Requests for the capability fail with this text.</summary>
    public AgentNetBuilder AddUnavailable(string capability, string needs)
    {
        catalog.Unavailable[capability] = needs;
        return this;
    }

    /// <summary>Adds a score for the answers of a capability. The function gets the question and the answer, and returns a value from 0 to 1.</summary>
    public AgentNetBuilder AddScore(string capability, string name, Func<string, string, double> score)
    {
        ArgumentException.ThrowIfNullOrEmpty(capability);
        ArgumentNullException.ThrowIfNull(score);
        services.AddSingleton(Scorer.OfCode(capability, TaskScore.CheckName(name), score));
        return this;
    }

    /// <summary>
    /// Adds a rule that allows, refuses or asks a user about each call that an agent of this program makes. A rule that throws refuses the call.
    /// See docs/secure/call-rules.md.
    /// </summary>
    /// <param name="reportOnly">Whether its verdict only goes to the audit log, and has no effect.</param>
    public AgentNetBuilder AddCallRule(Func<PendingCall, CallVerdict> rule, bool reportOnly = false)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return AddCallRule(call => Task.FromResult(rule(call)), reportOnly);
    }

    /// <inheritdoc cref="AddCallRule(Func{PendingCall, CallVerdict}, bool)"/>
    public AgentNetBuilder AddCallRule(Func<PendingCall, Task<CallVerdict>> rule, bool reportOnly = false)
    {
        ArgumentNullException.ThrowIfNull(rule);
        services.AddSingleton(new CallRule(rule, reportOnly));
        return this;
    }

    /// <summary>
    /// Adds a rule for the calls of one tool. With the defaults of 0.4, the start fails if the program has no such tool, unless
    /// <see cref="MarkToolsOptional"/> names it. See docs/secure/call-rules.md.
    /// </summary>
    /// <param name="tool">The name of a function or capability. It may end with *, as in "crm.*".</param>
    /// <param name="reportOnly">Whether its verdict only goes to the audit log, and has no effect.</param>
    public AgentNetBuilder AddCallRule(string tool, Func<PendingCall, CallVerdict> rule, bool reportOnly = false)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return AddCallRule(tool, call => Task.FromResult(rule(call)), reportOnly);
    }

    /// <inheritdoc cref="AddCallRule(string, Func{PendingCall, CallVerdict}, bool)"/>
    public AgentNetBuilder AddCallRule(string tool, Func<PendingCall, Task<CallVerdict>> rule, bool reportOnly = false)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(tool);
        ArgumentNullException.ThrowIfNull(rule);
        services.AddSingleton(new CallRule(DecideAsync, reportOnly) { Names = [new(tool)] });
        return this;

        Task<CallVerdict> DecideAsync(PendingCall call) => CallRule.Matches(tool, call.Tool) ? rule(call) : Task.FromResult(CallVerdict.Allow);
    }

    /// <summary>
    /// Adds a rule that lets these tools wait for an approval once their work has read something untrusted. The question names the sources. See
    /// docs/secure/prompt-injection.md.
    /// </summary>
    /// <param name="approver">Null if only clients with keys may answer.</param>
    /// <param name="tools">The names of functions and capabilities. A name may end with *, as in "crm.*".</param>
    public AgentNetBuilder AskAfterUntrusted(Addressee? approver, params string[] tools)
    {
        if (tools is not [_, ..] || Array.Exists(tools, string.IsNullOrWhiteSpace))
            throw new ArgumentException("Name the tools that need an approval, such as \"refund\", or \"*\" for all.", nameof(tools));

        services.AddSingleton(new CallRule(call => Task.FromResult(CallRule.AskAfterUntrusted(call, approver, tools)), ReportsOnly: false)
        {
            Names = Array.ConvertAll(tools, tool => new RuleName(tool, IsLenient: true)),
        });
        return this;
    }

    /// <summary>
    /// Lets rules name these tools although the start does not find them, such as those of an MCP server, a worker or another program. The rules
    /// apply once the tools exist, and `agentnet doctor` lists those that are still missing. See docs/secure/call-rules.md.
    /// </summary>
    /// <param name="tools">The names in the rules. A name may end with *, as in "crm.*".</param>
    public AgentNetBuilder MarkToolsOptional(params string[] tools)
    {
        if (tools is not [_, ..] || Array.Exists(tools, string.IsNullOrWhiteSpace))
            throw new ArgumentException("Name the tools that may be missing at the start, such as \"crm.*\".", nameof(tools));

        services.AddSingleton(new OptionalTools([.. tools]));
        return this;
    }

    /// <summary>
    /// Adds a handler that is called at least once when any question to a user is asked, and when it is answered, has expired or
    /// is withdrawn. If it throws, it is retried for a week. See docs/durable/approvals.md.
    /// </summary>
    public AgentNetBuilder AddQuestionHandler(Func<QuestionEvent, Task> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        services.AddSingleton(new QuestionHandler(handler));
        return this;
    }

    /// <summary>
    /// Stores these claims of the signed-in user with their tasks, so that tools find them on any node. The user's id, name and
    /// roles are always stored. See docs/secure/caller.md.
    /// </summary>
    /// <param name="types">The types of the claims, or "*" for all but credentials.</param>
    public AgentNetBuilder CarryClaims(params string[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        foreach (var type in types) ArgumentException.ThrowIfNullOrWhiteSpace(type, nameof(types));
        (Callers.Claims ??= new(StringComparer.OrdinalIgnoreCase)).UnionWith(types);
        return this;
    }

    /// <summary>
    /// Stores the access token and the Authorization header of a signed-in request with its tasks, for handlers that pass them on.
    /// They are encrypted, so this needs AgentNet:Seal:Keys. See docs/secure/caller.md.
    /// </summary>
    public AgentNetBuilder CarryTokens()
    {
        Callers.CarriesTokens = true;
        return this;
    }

    /// <summary>Adds actors and extensions of your own to the node's actor system. See docs/deploy/akka.md.</summary>
    public AgentNetBuilder ConfigureAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        AkkaConfigurations.Add(configure);
        return this;
    }

    /// <summary>
    /// Changes how the node connects to PostgreSQL, for example to sign in with tokens of Entra ID or IAM. It is called for each of the node's data
    /// sources, which have a single host of AgentNet:Database. With another store it is never called.
    /// </summary>
    public AgentNetBuilder ConfigurePostgres(Action<Npgsql.NpgsqlDataSourceBuilder, IServiceProvider> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        services.AddSingleton(new PostgresSetup.Hook(configure));
        return this;
    }

    /// <summary>Adds a strategy that chooses agents, for AgentNet:Balancing. All programs of the cluster need it, since any node may become the coordinator.</summary>
    public AgentNetBuilder AddBalancingStrategy<TStrategy>()
        where TStrategy : class, IBalancingStrategy
    {
        services.AddSingleton<IBalancingStrategy, TStrategy>();
        return this;
    }
}
