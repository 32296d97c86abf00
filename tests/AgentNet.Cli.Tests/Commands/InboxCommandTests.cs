using System.ComponentModel;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class InboxCommandTests(TestNode node)
{
    [Fact]
    public async Task Questions_of_agents_are_listed_and_answered()
    {
        await node.RunAsync("submit", "ask-boss", "--id", "painting");
        (await node.RunUntilAsync("Which colour?", "inbox")).Output.ShouldMatch(@"tester-\d +painting\.\w+ +role:boss +any +Which colour\?");
        (await node.RunAsync("task", "painting")).Output.ShouldContain("waits for an answer");

        (await node.RunAsync("inbox", "painting", "blue", "--as", "ada")).ShouldBe(new Outcome(0, "Answered.\n", ""));

        (await node.RunAsync("task", "painting", "--wait")).Output.ShouldBe("blue\n");
        (await node.RunAsync("inbox", "painting")).ExitCode.ShouldBe(2);
    }

    [Theory]
    [InlineData("wall-17", "wall-170", true)]
    [InlineData("door-17", "door-170", false)]
    [InlineData("roof", "flat-roof", true)]
    [InlineData("9", "gate-9", false)]
    public async Task The_id_of_a_task_never_answers_the_question_of_another(string id, string other, bool exists)
    {
        if (exists)
        {
            await node.RunAsync("submit", "ask-boss", "--id", id);
            await node.RunUntilAsync($" {id}.", "inbox");
        }

        await node.RunAsync("submit", "ask-boss", "--id", other);
        await node.RunUntilAsync($" {other}.", "inbox");
        if (exists) (await node.RunAsync("inbox", id, "red")).ExitCode.ShouldBe(0);

        (await node.RunAsync("inbox", id, "red")).ExitCode.ShouldNotBe(0);

        (await node.RunAsync("inbox", other, "blue")).ExitCode.ShouldBe(0);
        (await node.RunAsync("task", other, "--wait")).Output.ShouldBe("blue\n");
    }

    [Fact]
    public async Task A_typed_question_shows_its_fields_and_takes_them_by_name()
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var schema = PayloadSchema.Of(typeof(Refund)).Text;
        var input = Payload.FromObject(new Question("How much?"));
        await tasks.SubmitAsync(new TaskRequest { Id = "refund", Capability = "ask-person", Input = input, AnswerSchema = schema });

        (await node.RunAsync("inbox")).Output.ShouldMatch(@"refund +amount= note= +How much\?");
        var shown = (await node.RunAsync("inbox", "refund")).Output;
        shown.ShouldMatch(@"amount +a number +yes +In euros");
        shown.ShouldEndWith("Answer with: agentnet inbox refund amount=VALUE\n");

        var refused = await node.RunAsync("inbox", "refund", "amount=all");
        (refused.ExitCode, refused.Error.Contains("/amount")).ShouldBe((4, true));
        (await node.RunAsync("inbox", "refund", """{"amount":80,"amout":3}""")).Error.ShouldContain("did you mean 'amount'? The question stays open");
        (await node.RunAsync("inbox", "refund", "amount=80", "late")).Error.ShouldContain("'late' is not NAME=VALUE");
        (await node.RunAsync("inbox", "refund", "amount=80", "note=17")).ShouldBe(new Outcome(0, "Answered.\n", ""));

        (await tasks.ReadAsync<Answer>((await tasks.WaitAsync("refund")).Result))!.Text.ShouldBe("""{"amount":80,"note":"17"}""");
    }

    [Fact]
    public async Task An_approval_takes_edits_and_a_reason()
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var edit = new ApprovalEdit(JsonElement.Parse("""{"order":17,"amount":500}"""), JsonElement.Parse("""{"properties":{"amount":{"type":"integer"}}}"""));
        var input = Payload.FromObject(new { text = "Pay?", choices = (string[])["yes", "no"], edit });
        input.ContentType = "application/vnd.agentnet.approval+json";
        await tasks.SubmitAsync(new TaskRequest { Id = "edit", Capability = "ask-person", Input = input });

        (await node.RunAsync("inbox", "edit")).Output.ShouldEndWith("agentnet inbox edit yes amount=VALUE\n");
        (await node.RunAsync("inbox", "edit", "yes", "order=18")).Error.ShouldContain("edit-not-allowed");
        (await node.RunAsync("inbox", "edit", "yes", "amount=50", "--reason", "Used")).ExitCode.ShouldBe(0);

        var answer = (await tasks.ReadAsync<Answer>((await tasks.WaitAsync("edit")).Result))!;
        $"{answer.Text} {answer.Arguments} {answer.Reason}".ShouldBe("""yes {"amount":50} Used""");
    }

    [Fact]
    public async Task A_narrow_terminal_still_shows_who_is_asked()
    {
        const string Id = "chat-5f0c12bb0123456789abcdef01234567";
        await node.RunAsync("submit", "ask-boss", "--id", Id);
        await node.RunUntilAsync(Id, "inbox");
        var output = new StringWriter();

        await CommandLine.RunAsync(["inbox", "--data", node.DataFolder], output, TextWriter.Null, width: 80);
        await node.RunAsync("inbox", Id, "blue");

        output.ToString().ShouldContain("role:boss");
    }

    [Fact]
    public async Task A_page_of_questions_says_how_to_get_the_next_one()
    {
        var (tasks, input) = (node.Services.GetRequiredService<TaskClient>(), Payload.FromObject(new Question("Go?")));
        await tasks.SubmitAsync([.. "abc".Select(id => new TaskRequest { Id = $"paged-{id}", Capability = "ask-person", Input = input, BatchId = "paged" })]);
        var first = (await tasks.GetAsync("paged-a")).Number;

        var page = await node.RunAsync("inbox", "--limit", "1", "--page", $"{first}");
        await tasks.CancelAsync(new CancelTasks { BatchId = "paged" });

        page.Output.Split('\n').Where(line => line.Contains("paged-")).ShouldHaveSingleItem().ShouldContain("paged-b");
        page.Error.ShouldBe($"For the next page, add --page {first + 1}\n");
    }

    [Fact]
    public async Task A_whole_id_is_enough_where_others_contain_it()
    {
        string[] questions = ["wall", "wall-2"];
        foreach (var id in questions) await node.RunAsync("submit", "ask-person", "text=Which colour?", "--id", id);

        (await node.RunAsync("inbox", "wal", "white")).ExitCode.ShouldBe(2);
        (await node.RunAsync("inbox", "", "white")).ExitCode.ShouldBe(2);
        (await node.RunAsync("inbox", "wall", "light", "blue")).ExitCode.ShouldBe(2);
        foreach (var id in questions) (await node.RunAsync("inbox", id, "white")).ShouldBe(new Outcome(0, "Answered.\n", ""));
    }

    private sealed record Refund([Description("In euros")] decimal Amount, string? Note = null);
}
