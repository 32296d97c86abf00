using AgentNet.People;

namespace AgentNet.Gateway.Tests.People;

[Agent("desk", MaxConcurrency = 100)]
internal sealed class Desk
{
    [Capability("help")]
    public async Task<string> HelpAsync(string text, TaskContext context) => text switch
    {
        "refund" => $"{await context.ApproveAsync(Addressee.Role("staff"), "Refund the secret order?")}",
        "confirm" => $"{await context.ApproveAsync(Addressee.Person, "Is the secret address right?")}",
        "fail" => throw new InvalidOperationException("Password=secret"),
        _ => $"{context.Person}: {text}",
    };
}
