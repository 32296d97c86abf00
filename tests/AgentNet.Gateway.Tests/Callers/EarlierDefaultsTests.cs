using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>A program with the defaults of 0.4, which has a key and carries tokens.</summary>
[NotUnder(Profile.Tenant | Profile.Sealed, "Its requests have no tenant, and it has a key of its own.")]
public sealed class EarlierDefaultsTests(EarlierDefaultsTests.Node node) : IClassFixture<EarlierDefaultsTests.Node>
{
    [Theory]
    [InlineData("calls and results", true)]
    [InlineData("chat properties", true)]
    [InlineData("history of the session", true)]
    [InlineData("session from before the port", false)]
    public async Task The_oracle_finds_the_differences_of_a_keyed_agent_but_none_with_the_new_calls(string name, bool differs)
    {
        var pattern = Patterns.All.Single(one => one.Name == name);
        var alone = await OracleTests.VisitAsync(node, pattern, Visit.Alone);
        var keyed = await OracleTests.VisitAsync(node, pattern with { Code = AsPersonAsync }, "keyed");

        (OracleTests.FindDifference(alone, keyed) is not null).ShouldBe(differs);
        OracleTests.FindDifference(alone, await OracleTests.VisitAsync(node, pattern, "durable", diesAt: 1)).ShouldBeNull();

        async Task AsPersonAsync(Visit v)
        {
            using (CurrentPerson.Use(v.User)) await pattern.Code(v);
        }
    }

    [Fact]
    public async Task A_signed_in_request_keeps_the_rights_of_the_application_and_the_log_warns()
    {
        await node.InRequestAsync("ada", async _ =>
        {
            CurrentPerson.Id.ShouldBeNull();
            using (CurrentPerson.Suppress()) await SubmitAsync("relay");
            await SubmitAsync("keyed");
        });

        node.Log.Text.ShouldContain("A signed-in request has submitted 'keyed' with the application's rights");
        node.Log.Text.ShouldNotContain("has submitted 'relay'");

        Task SubmitAsync(string capability) => node.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = capability, Input = Payload.FromObject("a") });
    }

    [Fact]
    public async Task A_token_travels_encrypted()
    {
        var v = new Visit(node, "durable") { DiesAt = 1 };
        await v.RunAsync(() => v.AskAsync("token email"));

        v.Seen[^1].ShouldEndWith("Well, token of USER, USER@example.com.");
        (await v.FindTasksAsync()).Single().Request.Caller.Inline.ToStringUtf8().ShouldNotContain(v.User);
    }

    public sealed class Node : CallerNode
    {
        protected override (string Key, string Value)[] Settings =>
            [("AgentNet:Defaults", "0.4"), ("AgentNet:Seal:Keys:0", Convert.ToBase64String(SHA256.HashData("test"u8)))];

        protected override void Configure(AgentNetBuilder net) => net.CarryClaims("*").CarryTokens();
    }
}
