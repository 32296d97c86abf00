using AgentNet.AI.Inspection;
using AgentNet.Common.Sealing;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class SealedValueTests
{
    private const string Number = "4111 1111 1111 1234";

    private static readonly (string PrivateKey, string PublicKey) Keys = ServiceKey.CreatePair();
    private static readonly TestNetworkOptions Options = new()
    {
        Settings = { ["AgentNet:Seal:PrivateKeys"] = Keys.PrivateKey, ["AgentNet:Seal:PublicKeys:billing"] = Keys.PublicKey },
    };

    [Fact]
    public async Task A_value_that_is_sealed_in_a_step_is_the_same_after_a_sleep()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Till>().AddAgent<Billing>(), Options);

        var order = await network.SubmitAsync<string>("pay", 17);

        (await order.ResultAsync()).ShouldBe("Paid with 1234");
    }

    [Fact]
    public async Task Plain_text_is_refused_where_a_sealed_value_is_expected()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Billing>(), Options);

        var refused = await Should.ThrowAsync<AgentNetException>(() => network.SubmitAsync<string>("charge", Number));

        refused.Code.ShouldBe("schema-violation");
        refused.Message.ShouldContain("Seal it with Sealer.Seal");
        refused.Message.ShouldNotContain(Number);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_prompt_is_stored_unless_its_method_has_opened_a_value(bool opens)
    {
        Sealer sealer = null!;
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("fraud", "check", CheckAsync), Options);
        sealer = network.Services.GetRequiredService<Sealer>();

        var check = await network.SubmitAsync<string>("check");
        await check.ResultAsync();

        var steps = await network.Services.GetRequiredService<StepClient>().ListAsync(check.Id, 0, int.MaxValue, _ => true, default);
        steps.Steps.Count.ShouldBe(opens ? 0 : 1);
        (await check.GetAsync()).Steps.Any(step => step.Name.Contains("not-durable")).ShouldBe(opens);

        async Task<string> CheckAsync(TaskContext context) =>
            (await new Costs.CountingModel().AsDurable().GetResponseAsync(opens ? sealer.Open(sealer.Seal(Number, "billing")) : "No card")).Text;
    }

    [Agent("till")]
    private sealed class Till(Sealer sealer)
    {
        [Capability("pay")]
        public async Task<string> PayAsync(int order, TaskContext context)
        {
            var card = await context.Steps.OnceAsync($"card of {order}", () => Task.FromResult(sealer.Seal(Number, "billing")));
            var receipt = await context.CallAsync((Billing billing) => billing.Charge(card));
            await context.DelayAsync(TimeSpan.FromDays(3));
            return receipt;
        }
    }

    [Agent("billing")]
    private sealed class Billing(Sealer sealer)
    {
        [Capability("charge")]
        public string Charge(Sealed<string> card) => $"Paid with {sealer.Open(card)[^4..]}";
    }
}
