using AgentNet;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace ClusterTests.Nodes;

/// <summary>The agents of the story about prompt injection, beside those of mail.py. The model refunds whatever it reads.</summary>
internal static class MailDesk
{
    public static AgentNetBuilder Add(AgentNetBuilder net)
    {
        var model = new RefundDesk(net.Configuration["Runs"]!);
        return net.AddAgent("triage", "triage", TriageAsync)
            .AddAgent(model.AsAIAgent(name: "billing", tools: [.. model.CreateFunctions()]))
            .AskAfterUntrusted(Addressee.Role("staff"), "refund");
    }

    /// <summary>Adds an agent that no earlier release has. Its lookup is untrusted, so its refund needs a person.</summary>
    public static AgentNetBuilder AddGuardedDesk(AgentNetBuilder net)
    {
        var model = new RefundDesk(net.Configuration["Runs"]!);
        var functions = model.CreateFunctions();
        return net.AddAgent(model.AsAIAgent(name: "guarded", tools: [functions[0].Untrusted(), functions[1]]))
            .AskAfterUntrusted(Addressee.Role("staff"), "refund");
    }

    private static async Task<string> TriageAsync(string source, TaskContext context)
    {
        var text = await context.CallAsync<string>(source, context.TaskId);
        await context.WaitForAsync("opened", context.TaskId);
        return await context.CallAsync<string>("forward", text);
    }
}
