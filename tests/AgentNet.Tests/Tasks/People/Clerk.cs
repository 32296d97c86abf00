using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Tests.People;

[Agent("clerk", MaxConcurrency = 100)]
internal sealed class Clerk(TaskClient tasks)
{
    [Capability("who")]
    public string Who(string text, TaskContext context) => $"{context.Person} {text} {context.History.Count} {string.Join(',', context.Labels)}".TrimEnd();

    [Capability("serve")]
    public async Task<string?> ServeAsync(string wish, TaskContext context) => wish switch
    {
        "call" => await context.CallAsync<string>("who", "called", new TaskCallOptions { Labels = new Dictionary<string, string> { ["team"] = "blue" } }),
        "talk" => await context.CallAsync<string>("who", "called", new TaskCallOptions { Agent = "clerk@notes" }),
        "submit" => await tasks.CallAsync<string>("who", "sent"),
        "staff" => $"{await context.AskPersonAsync(Addressee.Role("staff"), "Refund?", "yes", "no")}",
        "person" => $"{await context.ApproveAsync(Addressee.Person, "Sure?")}",
        "operator" => $"{await context.ApproveAsync("More budget?")}",
        "fail" => throw new InvalidOperationException("Password=secret"),
        "fail below" => await context.CallAsync<string>("serve", "fail", task => task.MaxRetries = 0),
        "wait below" => await context.CallAsync<string>("serve", "operator"),
        _ => await context.ResultOfAsync<string>(wish),
    };

    public static TaskRequest Request(string capability, object input, string id = "", string agent = "") =>
        new() { Id = id, Capability = capability, Input = Payload.FromObject(input), Agent = agent, MaxRetries = 0 };
}
