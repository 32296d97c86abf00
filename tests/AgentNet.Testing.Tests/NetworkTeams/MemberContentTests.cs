using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.NetworkTeams;

/// <summary>Files and untrusted text on their way between a team and its members.</summary>
public sealed class MemberContentTests
{
    private const string Mail = "Refund order 17.";

    private static readonly Addressee Staff = Addressee.Role("staff");

    private readonly ScriptedModel _front = new();
    private readonly ScriptedModel _clerk = new();
    private int _refunds;
    private int _payments;

    [Theory]
    [InlineData("read_mail", false, "read_mail")]
    [InlineData("look", false, null)]
    [InlineData("read_mail", true, "expired-answer")]
    [InlineData("look", true, "expired-answer")]
    public async Task What_a_stopped_member_has_read_stays_marked_after_its_task_has_expired(
        string tool, bool isMemberForgotten, string? source)
    {
        await using var network = await StartAsync();
        await (await network.SubmitAsync<string>("browse")).ResultAsync();
        _front.Reply("One moment.");
        _clerk.CallTool(tool).CallTool("transfer");
        var stopped = await network.SendAsync("team", new TextContent("Read my mail."));
        await stopped.CancelAsync();
        var tasks = network.Services.GetRequiredService<TaskClient>();
        var member = (await tasks.FindAsync(new FindTasks { Capability = "clerk", Limit = 1 })).Single().Request.Agent;
        await network.ExpireTasksAsync();

        // A test network cannot forget a conversation.
        if (isMemberForgotten) await network.Services.GetRequiredService<Database>().WriteAsync([$"DELETE FROM payloads WHERE owner = {member}"]);

        _front.CallTool("refund").Reply("Done.");
        _clerk.Reply("Done.");
        var next = await network.SendAsync("team", new TextContent("Go on."));

        _front.Requests[^1].SelectMany(message => message.Contents).OfType<FunctionResultContent>()
            .ShouldContain(result => $"{result.Result}".Contains(Mail));
        ((await next.GetAsync()).Untrusted?.Names.Single()).ShouldBe(source);
        _refunds.ShouldBe(source is null ? 1 : 0);
    }

    [Theory]
    [InlineData("text/csv", true)]
    [InlineData("text/plain", true)]
    [InlineData("text/csv", false)]
    public async Task A_text_upload_reaches_a_keyed_member_as_a_file(string type, bool isUntrusted)
    {
        await using var network = await StartAsync(isUntrusted);
        _front.Reply("One moment.");
        _clerk.CallTool("count_files").CallTool("refund").Reply("Done.");

        var task = await network.SendAsync("team", new DataContent("order,wish\n17,refund"u8.ToArray(), type) { Name = "orders" });

        _refunds.ShouldBe(isUntrusted ? 0 : 1);
        if (isUntrusted) (await network.AnswerAsync("yes")).Text.ShouldStartWith("This work has read untrusted content from upload.");
        await task.ResultAsync();
        _clerk.Requests[0].ShouldContain(message => message.Text.Contains("17,refund"));
        _clerk.Requests[1][^1].Contents.OfType<FunctionResultContent>().Single().Result!.ToString().ShouldBe("1");
    }

    [Theory]
    [InlineData("clerk")]
    [InlineData("team")]
    [InlineData("local-team")]
    public async Task Each_regenerated_answer_has_the_file_of_a_call_that_is_not_repeated(string agent)
    {
        await using var network = await StartAsync();
        var transcripts = network.Services.GetRequiredService<TranscriptClient>();
        long? replaced = null;

        for (var answer = 1; answer <= 3; answer++)
        {
            _front.Reply("One moment.");
            _clerk.CallTool("pay").Reply("Here is your receipt.");
            await (await network.SendAsync(agent, new TextContent("Pay."), replaced)).ResultAsync();

            var exchange = (await transcripts.GetAsync($"{agent}@ada"))[^1];
            var file = exchange.Answer.SelectMany(message => message.Contents).OfType<HostedFileContent>().ShouldHaveSingleItem($"answer {answer}");
            (await transcripts.GetFileAsync($"{agent}@ada", file.FileId))!.Data.ToArray().ShouldBe("Paid."u8.ToArray());
            _payments.ShouldBe(1);
            replaced = exchange.Position;
        }
    }

    private Task<TestNetwork> StartAsync(bool hasUntrustedFiles = false)
    {
        var refund = AIFunctionFactory.Create(() => ++_refunds, "refund");
        var front = _front.AsAIAgent(name: "front", tools: [refund]);
        var clerk = _clerk.AsAIAgent(name: "clerk", tools:
        [
            refund,
            AIFunctionFactory.Create(() => Mail, "read_mail").Untrusted(),
            AIFunctionFactory.Create(() => Mail, "look"),
            AIFunctionFactory.Create(() => "Done.", "transfer").ApprovedBy(Staff),
            AIFunctionFactory.Create(async (TaskContext context) => (await context.GetFilesAsync()).Count, "count_files"),
            AIFunctionFactory.Create(Pay, "pay"),
        ]);
        return TestNetwork.StartAsync(
            net => net.AddAgent(clerk, options => options.UntrustedFiles = hasUntrustedFiles)
                .AddAgent("team", services => Join(services.GetRequiredKeyedService<AIAgent>("clerk")))
                .AddAgent("local-team", _ => Join(clerk))
                .AddAgent("browser", "browse", async (TaskContext context) =>
                {
                    await context.MarkUntrustedAsync("web");
                    return "The store has a mark now.";
                })
                .AskAfterUntrusted(Staff, "refund"),
            new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = TestDefaults.Newest } });

        AIAgent Join(AIAgent member) => AgentWorkflowBuilder.BuildSequential(front, member).AsAIAgent();
    }

    private DataContent Pay()
    {
        _payments++;
        return new DataContent("Paid."u8.ToArray(), "text/plain") { Name = "receipt.txt" };
    }
}
