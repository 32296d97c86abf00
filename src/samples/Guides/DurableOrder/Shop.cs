using AgentNet;

partial class Shop
{
    [Capability("charge-both")]
    public async Task ChargeBothAsync(TaskContext context)
    {
        await context.Steps.OnceAsync("charge", () => ChargeAsync(18));
        await context.Steps.OnceAsync("charge", () => ChargeAsync(19)); // wrong: the name is taken
    }
}
