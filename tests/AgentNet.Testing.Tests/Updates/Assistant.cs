using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>The program of the agent "desk". Its agents are created for each attempt, so a new design is an update.</summary>
internal sealed partial class Assistant(Design first)
{
    public const int MaxMembers = 7;

    // A keyed agent stays in the network after its team has let it go.
    private readonly ConcurrentDictionary<string, Design.Member> _keyed = new(first.Members.ToDictionary(member => member.Id));
    private AIAgentOptions? _options;

    public Design Design { get; private set; } = first;

    /// <summary>The number of each job that a tool has done, and whether that tool had a guard.</summary>
    public ConcurrentQueue<(int Job, bool IsGuarded)> Effects { get; } = [];

    /// <summary>The order and currency with which each job was done.</summary>
    public ConcurrentDictionary<int, JsonElement> Received { get; } = [];

    /// <summary>Gets the number of each job too, for a record that outlives the process.</summary>
    public Action<int>? OnEffect { get; init; }

    public void Deploy(Design design)
    {
        Design = design;
        foreach (var member in design.Members) _keyed[member.Id] = member;
        _options?.Memory = design.HasMemory ? MemoryScope.Person : MemoryScope.Conversation;
    }

    /// <summary>Returns the present build as another process has it, with effects of its own.</summary>
    public Assistant Copy()
    {
        var copy = new Assistant(Design);
        foreach (var (id, member) in _keyed) copy._keyed[id] = member;
        return copy;
    }

    /// <param name="addsAllKeyed">Whether it also adds the keyed agents that only other designs have.</param>
    public void AddTo(AgentNetBuilder net, bool addsAllKeyed)
    {
        net.AddAgent("desk", Create, options => _options = options);
        Deploy(Design);
        var used = Design.Members.Where(member => member.IsKeyed && Design.Pattern != Pattern.Single).Select(member => member.Id);
        foreach (var id in addsAllKeyed ? Enumerable.Range(0, MaxMembers).Select(number => $"member{number}") : used)
            net.AddAgent(id, _ => CreateLocal(_keyed.GetValueOrDefault(id) ?? new Design.Member(id, [])), $"Is {id}.");
        net.AddCallRule((PendingCall call) => Design.Tools.Concat(_keyed.Values.SelectMany(member => member.Tools))
            .FirstOrDefault(tool => tool.Name == call.Tool) is { Guard: Guard.Rule }
                ? CallVerdict.Ask(Addressee.Role("manager"), "It costs.")
                : CallVerdict.Allow);
    }

    partial void NoteAttempt();

    private AIAgent Create(IServiceProvider services)
    {
        NoteAttempt();
        if (Design.Pattern == Pattern.Single) return CreateLocal(Design.Members[0] with { Tools = [.. Design.Tools] });

        var members = Design.Members.ConvertAll(member => member.IsKeyed ? services.GetRequiredKeyedService<AIAgent>(member.Id) : CreateLocal(member));
        var team = Design.Pattern switch
        {
            Pattern.Sequence => AgentWorkflowBuilder.BuildSequential(members),
            Pattern.Concurrent => AgentWorkflowBuilder.BuildConcurrent(members),
            Pattern.GroupChat => AgentWorkflowBuilder
                .CreateGroupChatBuilderWith(agents => new RoundRobinGroupChatManager(agents) { MaximumIterationCount = members.Count })
                .AddParticipants(members).Build(),
            _ => BuildHandoff(members),
        };
        return team.AsAIAgent();
    }

    private Workflow BuildHandoff(IReadOnlyList<AIAgent> members)
    {
        var team = AgentWorkflowBuilder.CreateHandoffBuilderWith(members[0]);
        foreach (var (member, agent) in Design.Members.Zip(members).Skip(1))
        {
            team.WithHandoff(members[0], agent, DescribeTools(member.Tools));
            if (Design.HandsBack) team.WithHandoff(agent, members[0], DescribeTools(Design.Tools.Except(member.Tools)));
        }

        return (Design.ReturnsToPrevious ? team.EnableReturnToPrevious() : team).Build();

        static string DescribeTools(IEnumerable<Design.Tool> tools) => $"Has {string.Join(' ', tools.Select(tool => tool.Id))} .";
    }

    private AIAgent CreateLocal(Design.Member member)
    {
        AIAgent agent = new JobModel(member.IsForgetful).AsAIAgent(member.Instructions, member.Name, tools: [.. member.Tools.Select(CreateTool)]);
        if (member.HasMiddleware)
        {
            agent = agent.AsBuilder().Use((_, call, next, stop) => next(call, stop)).Build();

            // Members need their options for handoffs and for notes.
            if (member.DropsOptions && Design is { Pattern: Pattern.Single, HasMemory: false })
                agent = agent.AsBuilder().Use((messages, session, _, next, stop) => next(messages, session, null, stop)).Build();
        }

        return member.FormerNames is [] ? agent : agent.FormerlyNamed(member.FormerNames);
    }

    private AITool CreateTool(Design.Tool tool)
    {
        AIFunction function = new JobFunction(tool, (job, values) =>
        {
            Received[job] = values;
            Effects.Enqueue((job, tool.Guard != Guard.None));
            OnEffect?.Invoke(job);
        });
        if (tool.FormerNames is not []) function = function.FormerlyNamed(tool.FormerNames);
        return tool.Guard switch
        {
            Guard.Plain => new ApprovalRequiredAIFunction(function),
            Guard.Role => function.ApprovedBy(Addressee.Role("manager")),
            _ => function,
        };
    }

    private sealed class JobFunction(Design.Tool tool, Action<int, JsonElement> work) : AIFunction
    {
        public override string Name => tool.Name;

        public override string Description => tool.Id;

        /// <summary>Only the order has a type of its own, so the other parameters are known only from the schema.</summary>
        public override MethodInfo UnderlyingMethod { get; } =
            typeof(JobFunction).GetMethod(nameof(Declare), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(tool.Order);

        public override JsonElement JsonSchema { get; } = JsonSerializer.SerializeToElement(new
        {
            type = "object",
            properties = tool.Parameters
                .Select(name => (name.TrimEnd('?'), (object)new { type = name.StartsWith("job") ? "integer" : "string" }))
                .Append(("order", AIJsonUtilities.CreateJsonSchema(tool.Order)))
                .Append(("currency", new { type = "string", @default = tool.Currency }))
                .ToDictionary(),
            required = tool.Parameters.Where(name => !name.EndsWith('?')).Append("order"),
        });

        protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
        {
            var order = JsonSerializer.SerializeToElement(arguments["order"]).Deserialize(tool.Order, JsonSerializerOptions);
            var values = new Dictionary<string, object?> { ["order"] = order, ["currency"] = arguments.GetValueOrDefault("currency", tool.Currency) };
            work(int.Parse($"{arguments[tool.Parameters.Single(name => name.StartsWith("job"))]}"), JsonSerializer.SerializeToElement(values, JsonSerializerOptions));
            return new("done");
        }

        private static T Declare<T>(T order) => order;
    }
}
