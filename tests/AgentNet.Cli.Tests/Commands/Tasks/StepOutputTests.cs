using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands.Tasks;

public sealed class StepOutputTests(StepOutputTests.Node node) : IClassFixture<StepOutputTests.Node>
{
    [Fact]
    public async Task A_function_that_has_thrown_is_failed_in_the_timeline_and_has_its_stack_in_the_steps()
    {
        await RunAsync("ask", "support", "Tea?", "--id", "tea");

        (await RunAsync("task", "tea", "--timeline")).Output.ShouldContain("stock failed");
        (await RunAsync("task", "tea", "--json")).Output.ShouldContain("\"isFailed\": true");
        var output = (await RunAsync("task", "tea", "--steps")).Output;
        output.ShouldContain("  instructions  Be brief.\n  tools         stock\n  user          Tea?\n");
        output.ShouldContain("2. function stock (failed, ");
        output.ShouldContain("  failure       System.InvalidOperationException: no such column\n                   at ");
        output.ShouldMatch(@"attempt 1 \(completed, support-\d+, version \d");
    }

    [Fact]
    public async Task Long_texts_are_cut_and_control_characters_are_visible()
    {
        var text = $"\u001b[2J\n2. function forged{new string('x', 3000)}end";
        await RunAsync("ask", "support", text, "--id", "long");

        var output = (await RunAsync("task", "long", "--steps")).Output;

        output.ShouldContain("\\u{1b}[2J\n                2. function forged");
        output.ShouldNotContain("xend");
        output.ShouldContain("agentnet task long --step 1");
        (await RunAsync("task", "long", "--step", "1")).Output.ShouldContain("xend");
        var json = JsonNode.Parse((await RunAsync("task", "long", "--steps", "--json")).Output)!;
        json["steps"]![0]!["prompt"]!["messages"]![0]!["contents"]![0]!["text"]!.GetValue<string>().ShouldBe(text);
    }

    [Fact]
    public async Task Mistakes_get_advice()
    {
        await RunAsync("ask", "support", "Tea?", "--id", "wrong");

        (await RunAsync("task", "wrong", "--step", "9")).Error.ShouldContain("agentnet task wrong --steps");
        (await RunAsync("task", "wrong", "--steps", "--cancel")).Error.ShouldContain("Use --steps without --cancel");
    }

    [Fact]
    public async Task The_command_says_when_recording_is_off()
    {
        var options = node.Services.GetRequiredService<AgentNetOptions>().Tasks;
        options.RecordSteps = false;
        await RunAsync("ask", "support", "Tea?", "--id", "off");
        var outcome = await RunAsync("task", "off", "--steps");
        options.RecordSteps = true;

        outcome.Error.ShouldContain("AgentNet:Tasks:RecordSteps is false");
        outcome.Output.ShouldNotContain("Be brief.");
    }

    private Task<Outcome> RunAsync(params string[] command) => Outcome.OfAsync([.. command, "--data", node.DataFolder]);

    public sealed class Node : NodeFixture
    {
        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder);
            var stock = AIFunctionFactory.Create(string () => throw new InvalidOperationException("no such column"), "stock");
            var model = new TestModel((messages, _) => messages[^1].Role == ChatRole.User ? new FunctionCallContent("1", "stock") : new TextContent("Sorry."));
            builder.AddAgentNet(net => net.AddAgent(model.AsAIAgent("Be brief.", "support", tools: [stock])));
            var app = builder.Build();
            app.MapAgentNet();
            return app;
        }
    }
}
