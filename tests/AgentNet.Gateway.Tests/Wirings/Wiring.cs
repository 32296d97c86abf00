using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>One way in which a message of a chat reaches the <see cref="Cast.Subject"/>.</summary>
/// <param name="Create">Creates the agent of the chat, unless that is a <see cref="Method"/>.</param>
internal sealed record Wiring(string Name, string Meaning, Func<Cast, AIAgent>? Create = null)
{
    public static readonly Wiring[] All =
    [
        new("single", "The agent is added by itself.", cast => cast.Subject) { Last = "subject" },
        new("local-handoff", "A member of a handoff.", cast => cast.Handoff(cast.Subject)) { CanCircle = true },
        new("keyed-handoff", "A keyed member of a handoff.", cast => cast.Handoff(cast.Keyed))
            { IsKeyed = true, CanCircle = true },
        new("local-sequence", "A member of a sequential team.", cast => cast.Sequence(cast.Subject)),
        new("keyed-sequence", "A keyed member of a sequential team.", cast => cast.Sequence(cast.Keyed))
            { IsKeyed = true },
        new("local-concurrent", "A member of a concurrent team.", cast => cast.Concurrent(cast.Subject))
            { IsConcurrent = true },
        new("keyed-concurrent", "A keyed member of a concurrent team.", cast => cast.Concurrent(cast.Keyed))
            { IsKeyed = true, IsConcurrent = true },
        new("nested-team", "A member of a handoff that is itself a member of a sequential team.",
            cast => cast.Sequence(cast.InnerTeam(cast.Subject))),
        new("local-tool", "A tool of another agent, by `AsAIFunction()`.",
            cast => cast.Closer(cast.Subject.AsAIFunction())) { CanCircle = true },
        new("keyed-tool", "A keyed agent as a tool, by `AsAIFunction()`.",
            cast => cast.Closer(cast.Keyed.AsAIFunction())) { IsKeyed = true, CanCircle = true },
        new("named-tool", "A tool of another agent, by its name in `Tools`.", cast => cast.Closer())
            { Tools = ["subject"], IsKeyed = true, CanCircle = true },
        new("context-method", "A method with a `TaskContext` runs the agent on the injected `IChatClient`.")
            { Method = code => code.RunWithContextAsync },
        new("plain-method", "A method without a `TaskContext` does the same.") { Method = code => code.RunAsync },
        new("handler", "The handler of a plain message does the same, and a task waits for its reply.")
            { Method = _ => Code.SendAsync, IsTask = false },
        new("executor", "An executor does the same, in a workflow of `RunWorkflowAsync`.")
            { Method = code => code.RunWorkflowAsync },
        new("durable-agent", "The application calls its own agent, which `MakeDurable` has named, and keeps the session.")
            { Call = services => services.GetRequiredKeyedService<AIAgent>("durable-agent"), Last = "subject" },
        new("durable-client", "It passes the tools and the history to its chat client, which `MakeChatClientDurable` has named.")
            { Call = services => new Cast(services.GetRequiredKeyedService<IChatClient>("durable-client"), services).Subject, Last = "subject" },
    ];

    public Func<Code, Delegate>? Method { get; init; }

    /// <summary>Returns the agent that the application calls from C#, if there is no chat.</summary>
    public Func<IServiceProvider, AIAgent>? Call { get; init; }

    public bool HasChat => Call is null;

    /// <summary>The agent that writes the end of the answer.</summary>
    public string Last { get; init; } = "closer";

    /// <summary>The capabilities that the agent of the chat has as tools.</summary>
    public string[] Tools { get; init; } = [];

    /// <summary>Whether the subject is an agent of the network, with options of its own.</summary>
    public bool IsKeyed { get; init; }

    /// <summary>Whether the last agent works at the same time as the subject.</summary>
    public bool IsConcurrent { get; init; }

    /// <summary>Whether the last agent can pass the work back to the subject.</summary>
    public bool CanCircle { get; init; }

    /// <summary>Whether the subject runs in a task, which can be retried and replaced.</summary>
    public bool IsTask { get; init; } = true;

    /// <summary>Whether the node runs the agent, and so keeps its session and applies its options.</summary>
    public bool IsHosted => Create is not null;
}
