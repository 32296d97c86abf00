using AgentNet;
using AgentNet.Agents;

namespace ClusterTests.Nodes;

/// <summary>Carries a sealed card through a step, a call and its own result.</summary>
[Agent("cashier")]
internal sealed class Cashier
{
    [Capability("pay")]
    public static async Task<Receipt> PayAsync(Payment payment, TaskContext task)
    {
        var card = await task.Steps.OnceAsync("keep", () => Task.FromResult(payment.Card));
        return new Receipt(await task.CallAsync<string>("charge", card), payment);
    }

    internal sealed record Payment(Sealed<string> Card, string Note);

    internal sealed record Receipt(string LastDigits, Payment Payment);
}
