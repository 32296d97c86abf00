using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Registry;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>
/// Compares the names in rules with the tools of the program. With the defaults of 0.4, a name without a tool stops the start
/// before the node can take a task. With earlier ones, the log warns once the node knows the network.
/// </summary>
internal sealed class RuleStartCheck(
    RuleNameCheck names, IEnumerable<AddedTools> agents, AgentCatalog catalog, AgentRegistry registry, AgentNetOptions options,
    IServiceScopeFactory scopes, ILogger<RuleStartCheck> logger) : BackgroundService, IHostedLifecycleService
{
    private static readonly TimeSpan CreationTimeout = TimeSpan.FromSeconds(30);

    private readonly SortedSet<string> _known = new(StringComparer.Ordinal);
    private readonly List<string> _failures = [];

    /// <summary>Whether the tools of the program have been noted.</summary>
    public bool HasRun { get; private set; }

    private bool StopsStart => options.Has(Change.UnmatchedRuleStopsStart);

    public static string Describe(string name) => $"The call rule for '{name}' matches no tool";

    /// <summary>Returns what to do about a name that is not optional.</summary>
    public string Advise(string name) =>
        $"It guards nothing{NearestName.EndSentence(NearestName.Suggest(name, _known))} {string.Concat(_failures)}"
        + "Correct the name, or attach the rule to its function with WithCallRule. If the tool is known only later, like one of another program "
        + $"or an MCP server, add net.MarkToolsOptional(\"{name}\"). See docs/secure/call-rules.md.";

    /// <exception cref="AgentNetException">A rule has lost its tool, and the program has the defaults of 0.4.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Note(catalog.Agents.SelectMany(agent => agent.Descriptor.Capabilities).Select(capability => capability.Name));
        Note(agents.SelectMany(agent => agent.Capabilities));

        // This runs code of the program, so it is done only as far as needed.
        foreach (var agent in agents.TakeWhile(_ => FindMissing() is not [])) Note(await ListAsync(agent, cancellationToken));
        HasRun = true;

        var problems = FindMissing().ConvertAll(name => $"{Describe(name)}. {Advise(name)}");
        if (problems.Count > 0 && StopsStart) throw new AgentNetException("rule-unmatched", string.Join('\n', problems));

        foreach (var problem in problems) logger.LogWarning("{Problem} With the defaults of 0.4, this stops the start (rule-unmatched).", problem);
    }

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => StopsStart ? RunAsync(cancellationToken) : Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (HasRun) return;

        await registry.WaitUntilAsync(() => registry.IsComplete, Timeout.InfiniteTimeSpan, stoppingToken);
        await RunAsync(stoppingToken);
    }

    /// <summary>Whether a program starts must not depend on which others are running.</summary>
    private List<string> FindMissing() => names.FindUnmatched(countsOthers: !StopsStart).FindAll(name => !names.IsOptional(name));

    /// <summary>Rules do not see the network's own tasks.</summary>
    private void Note(IEnumerable<string> tools)
    {
        _known.UnionWith(tools.Where(tool => !RegistryView.IsInternal(tool)));
        names.NoteTools(_known);
    }

    private async Task<List<string>> ListAsync(AddedTools agent, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(CreateAndListAsync, cancellationToken).WaitAsync(CreationTimeout, TimeProvider.System, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            _failures.Add($"The tools of '{agent.Agent}' are unknown, since it cannot be created outside of a task: {error.Message.TrimEnd('.')}. ");
            return [];
        }

        async Task<List<string>> CreateAndListAsync()
        {
            await using var scope = scopes.CreateAsyncScope();
            return await agent.ListAsync(scope.ServiceProvider);
        }
    }
}
