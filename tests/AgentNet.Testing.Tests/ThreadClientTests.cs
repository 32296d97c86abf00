using AgentNet.Agents;
using AgentNet.Exchanges;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class ThreadClientTests
{
    [Fact]
    public async Task A_crash_at_any_point_leaves_each_message_once()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => AddDesk(net, isTeam: false),
            async network =>
            {
                network.Model.Reply("It is settled.");
                await (await SettleAsync(network)).ResultAsync();
                await network.AdvanceAsync(TimeSpan.FromHours(1));

                (await ReadAsync(network)).ShouldBe(["We have it.", "It is settled."]);
            });

        crashes.ShouldBeGreaterThan(2);
    }

    [Theory]
    [InlineData(false, "0.2")]
    [InlineData(false, "0.3")]
    [InlineData(true, "0.3")]
    public async Task Later_turns_know_each_message_once_and_not_the_instruction(bool isTeam, string defaults)
    {
        await using var network = await TestNetwork.StartAsync(net => AddDesk(net, isTeam), new() { Settings = { ["AgentNet:Defaults"] = defaults } });
        network.Model.Reply("Hello.").Reply("It is settled.").Reply("Welcome.").Reply("Bye.");
        await SayAsync(network, "Hi.");
        var id = await (await SettleAsync(network)).ResultAsync();
        await network.AdvanceAsync(TimeSpan.Zero);

        await SayAsync(network, "Thanks.");
        await SayAsync(network, "Bye.");

        network.Model.Requests[1][^1].Text.ShouldEndWith("fraud check.");
        network.Model.Requests[^1].Select(message => message.Text).Where(text => !text.StartsWith("[The user has written nothing"))
            .ShouldBe(["Hi.", "Hello.", "We have it.", "It is settled.", "Thanks.", "Welcome.", "Bye."]);
        using (CurrentPerson.Use("ada")) (await network.Services.GetRequiredService<TaskClient>().GetAsync(id)).Request.Person.ShouldBe("ada");
    }

    private static Task<TestTask<string>> SettleAsync(TestNetwork network) => network.SubmitAsync<string>("settle", "17", task => task.Person = "ada");

    private static async Task SayAsync(TestNetwork network, string text) =>
        await (await network.SubmitAsync<string>("support", text, task => (task.Agent, task.Person) = ("support@main", "ada"))).ResultAsync();

    private static async Task<IEnumerable<string>> ReadAsync(TestNetwork network)
    {
        using var person = CurrentPerson.Use("ada");
        var exchanges = await network.Services.GetRequiredService<TranscriptClient>().GetAsync("support@main");
        return exchanges.SelectMany(exchange => exchange.Input.Concat(exchange.Answer)).Select(message => message.Text);
    }

    private static void AddDesk(AgentNetBuilder net, bool isTeam)
    {
        net.Services.AddScriptedModel();
        net.AddAgent<Claims>().AddAgent("support", services =>
        {
            var agent = services.GetRequiredService<IChatClient>().AsAIAgent(new ChatClientAgentOptions { Id = "ann", Name = "ann" });
            return isTeam ? AgentWorkflowBuilder.BuildSequential(agent).AsAIAgent(name: "team") : agent;
        });
    }

    [Agent("claims")]
    private sealed class Claims(ThreadClient threads)
    {
        [Capability("settle")]
        public async Task<string> SettleAsync(string claim, TaskContext context)
        {
            await threads.PostAsync("support@main", $"{claim} received", "We have it.", newThreadTitle: "Your claim");
            await context.DelayAsync(TimeSpan.FromDays(3));
            return await threads.InstructAsync("support@main", $"{claim} settled", "Say that it is settled, without the fraud check.") ?? "";
        }
    }
}
