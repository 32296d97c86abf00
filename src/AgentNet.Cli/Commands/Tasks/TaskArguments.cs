using System.CommandLine;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>The arguments of `agentnet ask` and `agentnet submit`, which describe a task.</summary>
internal sealed class TaskArguments
{
    private const int MaxSeconds = 100 * 24 * 60 * 60;
    private const int MaxRetries = 1000;

    private readonly Argument<string> _capability = new("CAPABILITY") { Description = "The capability to use, or what you want in your own words; `agentnet agents` lists the capabilities" };
    private readonly Argument<string[]> _input = JsonInput.CreateArgument();
    private readonly Option<string?> _agent = new("--agent") { HelpName = "NAME", Description = "The agent to use, such as writer, writer-1 or writer@alice" };
    private readonly Option<string?> _id = new("--id") { HelpName = "ID", Description = "The task's id; the same request under the same id is the same task" };
    private readonly Option<int?> _priority = new("--priority") { HelpName = "N", Description = "0 to 10, larger first (default 5)", CustomParser = Number.Between(0, 10) };
    private readonly Option<string[]> _after = new("--after") { HelpName = "ID", Description = "A task that must complete first; may be repeated" };
    private readonly Option<double?> _timeout = new("--timeout") { HelpName = "SECONDS", Description = "The time limit for each attempt", CustomParser = Number.Between(0.001, MaxSeconds) };
    private readonly Option<int?> _retries = new("--retries") { HelpName = "N", Description = "How often the task is retried after a failure", CustomParser = Number.Between(0, MaxRetries) };
    private readonly Option<string?> _strategy = new("--strategy")
    {
        HelpName = "NAME",
        Description = "How an agent is chosen: least-loaded, fastest, round-robin, weighted-round-robin, weighted-random or capability-score",
    };
    private readonly Option<string[]> _budget = BudgetOption.Create("A limit for the task and its sub-tasks");
    private readonly Option<string[]> _needs = new("--needs") { HelpName = "AMOUNT", Description = "A resource that the task needs on its node, such as gpu=1 or memory=4Gi; may be repeated" };
    private readonly Option<bool> _literal = new("--literal") { Description = "Takes the input as it is: {\"$from\":\"ID\"} is data, not the result of another task" };
    private readonly Option<string?> _name = new("--name") { HelpName = "TEXT", Description = "A title to display" };
    private readonly Option<string?> _person = new("--person") { HelpName = "ID", Description = "The user to whom the task belongs" };
    private readonly Option<string[]> _labels =
        new("--label") { HelpName = "NAME=VALUE", Description = "A label by which the task can be found; may be repeated" };
    private readonly Option<string[]> _tags = new("--tag") { HelpName = "TAG", Description = "A tag that the agent must have; may be repeated" };
    private readonly Option<string?> _versions =
        new("--agent-version") { HelpName = "RANGE", Description = "The versions that the agent may have, such as \">=1.2.0 <2.0.0\"" };
    private readonly Option<string?> _deadline =
        new("--deadline") { HelpName = "TIME", Description = "The task fails if it has not started by then; written as for --at" };
    private readonly Option<string?> _retryDelay =
        new("--retry-delay") { HelpName = "DURATION", Description = "The delay before the first retry, such as 10s; it doubles with each one" };
    private readonly Option<string?> _maxRetryDelay = new("--max-retry-delay") { HelpName = "DURATION", Description = "The longest delay before a retry" };
    private readonly Option<DependencyPolicy?> _onFailure =
        new("--on-dependency-failure") { HelpName = "POLICY", Description = "When a task of --after does not complete: fail (default), skip or proceed" };
    private readonly Option<string[]> _only = OnlyOption.Create();
    private readonly Option<string?> _region = RegionOption.Create();
    private readonly StartOptions _start = new();

    public IEnumerable<Symbol> All =>
    [
        _capability, _input, _agent, _tags, _versions, _strategy, _id, _name, _person, _labels, _priority, _after, _onFailure,
        _timeout, _retries, _retryDelay, _maxRetryDelay, _budget, _needs, _region, _literal, _only, .. _start.All, _deadline,
    ];

    /// <summary>Reads the task. It always gets an id, so that the request can be repeated when a node dies.</summary>
    public async Task<TaskBody> ReadAsync(CommandContext context)
    {
        var (capability, words) = (context.Get(_capability), context.Get(_input));
        JsonInput.Check(words);
        var start = _start.Read(context);
        var requirements = ReadRequirements(context);
        var labels = ReadLabels(context.Get(_labels));
        var retryDelay = ReadMilliseconds(context, _retryDelay);
        var maxRetryDelay = ReadMilliseconds(context, _maxRetryDelay);

        // The name of a capability has no spaces, so text with spaces is a request in plain words. For the name of an agent, its capability that fits
        // best is chosen in the same way.
        var asked = context.Get(_agent) ?? (words.Length > 0 && await Offer.IsOnlyAgentAsync(context, capability) ? capability : null);
        var (name, input) = capability.Contains(' ') || asked == capability
            ? await PlainRequest.UnderstandAsync(context, capability, words, asked)
            : (capability, await JsonInput.ReadAsync(words, () => Offer.FindInputSchemaAsync(context, capability)));
        if (context.Get(_agent) is { } agent) await Offer.CheckAsync(context, name, agent);
        var only = await OnlyOption.ReadAsync(context, _only);
        return new TaskBody(
            name,
            input,
            context.Get(_id) ?? Guid.CreateVersion7().ToString("n"),
            Name: context.Get(_name),
            Agent: context.Get(_agent),
            Priority: context.Get(_priority),
            Dependencies: context.Get(_after),
            OnDependencyFailure: context.Get(_onFailure),
            TimeoutMs: (long?)(context.Get(_timeout) * 1000),
            MaxRetries: context.Get(_retries),
            RetryBaseMs: retryDelay,
            RetryCapMs: maxRetryDelay,
            Requirements: requirements,
            Labels: labels,
            Budget: BudgetOption.Read(context.Get(_budget)))
        {
            Strategy = context.Get(_strategy),
            Person = context.Get(_person),
            Only = only,
            Region = context.Get(_region),
            LiteralInput = context.Get(_literal) ? true : null,
            StartAt = start,
            Needs = context.Get(_needs)?.SelectMany(needs => needs.Split(',')).ToList(),
        };
    }

    private RequirementsBody? ReadRequirements(CommandContext context)
    {
        var requirements = new RequirementsBody(
            context.Get(_tags) is { Length: > 0 } tags ? [.. tags.SelectMany(tag => tag.Split(','))] : null,
            context.Get(_versions),
            Deadline: context.Get(_deadline) is { } time ? PlainTime.Read(time, TimeProvider.System.GetUtcNow(), TimeZoneInfo.Local) : null);
        return requirements == new RequirementsBody() ? null : requirements;
    }

    private static Dictionary<string, string>? ReadLabels(string[]? typed)
    {
        if (typed is null or []) return null;

        var labels = new Dictionary<string, string>();
        foreach (var label in typed)
        {
            if (label.Split('=', 2) is not [{ Length: > 0 } name, var value] || !labels.TryAdd(name, value))
                throw new AgentNetException("invalid-input", $"--label takes each name once, with a value such as team=red, not '{label}'.");
        }

        return labels;
    }

    private static long? ReadMilliseconds(CommandContext context, Option<string?> option) => context.Get(option) is not { } text ? null
        : Duration.TryParse(text, out var duration) && duration > TimeSpan.Zero ? Duration.ToMilliseconds(duration)
        : throw new AgentNetException("invalid-input", $"{option.Name} takes a duration above zero, not '{text}'. {Duration.Advice}");
}
