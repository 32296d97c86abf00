using AgentNet.Exchanges;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class CustomerTests(ConversationNode node) : IClassFixture<ConversationNode>
{
    private readonly StagedModel _model = node.Model;

    [Fact]
    public async Task A_customer_reads_only_their_own_transcript_files_and_answers()
    {
        _model.Answer("A lamp.");
        string task, file;
        using (CurrentPerson.Use("alice"))
        {
            task = await node.SendAsync("support@first", "Look.", ConversationNode.Picture());
            (await node.ReadAsync(task)).ShouldBe(["StepStarted", "A lamp.", "StepFinished", "Completed"]);
            var exchange = (await node.Transcripts.GetAsync("support@first")).Single();
            (exchange.TaskId, exchange.Answer.Single().MessageId).ShouldBe((task, $"{task}-1"));
            file = exchange.Input.Single().Contents.OfType<HostedFileContent>().Single().FileId;
            _model.LastRequest.ShouldBe(["user: Look. + image/png of 100"]);
        }

        using var bob = CurrentPerson.Use("bob");

        (await node.Transcripts.GetAsync("support@first")).ShouldBeEmpty();
        (await Should.ThrowAsync<AgentNetException>(node.Transcripts.GetFileAsync("support@first", file))).Code.ShouldBe("unknown-file");
        (await Should.ThrowAsync<AgentNetException>(node.ReadAsync(task))).Code.ShouldBe("unknown-task");
    }

    [Theory]
    [InlineData("large-refund", 0, 0)]
    [InlineData("staff-refund", 0, 1)]
    [InlineData("own-address", 1, 0)]
    public async Task An_approval_goes_only_to_its_addressee(string function, int ofCustomer, int ofStaff)
    {
        _model.Answer(_model.Call(function));
        using (CurrentPerson.Use("carol"))
        {
            var task = await node.SendAsync($"support@{function}", "Please.");
            (await node.ReadAsync(task, until: "paused"))[^1].ShouldBe($"paused at {function} with {ofCustomer} questions");
            (await node.Transcripts.GetAsync($"support@{function}")).Single().State.ShouldBe(ExchangeState.Paused);
            using (CurrentPerson.Use("sam", "staff")) (await node.Inbox.GetAsync()).Count.ShouldBe(ofStaff);
            await node.Tasks.CancelAsync(new() { TaskId = task });
        }
    }

    [Fact]
    public async Task A_function_knows_who_has_asked()
    {
        using var dave = CurrentPerson.Use("dave");
        _model.Answer(_model.Call("own-address")).Answer("Done.");
        var task = await node.SendAsync("support@who", "Where do I live?");
        await node.ReadAsync(task, until: "paused");

        await node.Inbox.AnswerAsync((await node.Inbox.GetAsync()).Single().Id, "yes");

        (await node.ReadAsync(task)).ShouldContain("result dave");
    }

    [Fact]
    public async Task A_model_neither_sees_nor_fills_in_the_context_of_a_function()
    {
        using var fay = CurrentPerson.Use("fay");
        var call = _model.Call("order", "lamp");
        call.Arguments!["context"] = new { person = "dave" };
        _model.Answer(call).Answer("Done.");

        (await node.ReadAsync(await node.SendAsync("support@context", "Order it."))).ShouldContain("result lamp of fay");

        _model.Requests.Last().Options!.Tools!.OfType<AIFunctionDeclaration>().ShouldAllBe(tool => !tool.JsonSchema.GetRawText().Contains("context"));
    }

    [Theory]
    [InlineData(null, "result Error: nothing was done, since the argument 'input' is missing")]
    [InlineData("abc", "result Error: nothing was done, since the argument 'input' is missing")]
    [InlineData("17", "paused at renew")]
    [InlineData(18, "paused at renew")]
    public async Task Nobody_is_asked_to_approve_a_call_that_cannot_run(object? input, string expected)
    {
        using var hal = CurrentPerson.Use("hal");
        _model.Answer(_model.Call("renew", input)).Answer("Which loan?");
        var task = await node.SendAsync($"support@renew-{input}", "Renew it.");

        var updates = await node.ReadAsync(task, until: "paused");
        foreach (var question in await node.Inbox.GetAsync()) await node.Inbox.AnswerAsync(question.Id, "no");
        await node.Tasks.WaitAsync(task);

        updates.ShouldContain(update => update.StartsWith(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("own-address", "Approve own-address?")]
    [InlineData("quote", "Approve quote (input: \"Bär {days}\")?")]
    [InlineData("lend", "Borrow the Bär {days} for 3 days?")]
    public async Task An_approval_asks_in_words(string function, string question)
    {
        using var gus = CurrentPerson.Use("gus");
        _model.Answer(_model.Call(function, "Bär {days}"));
        var task = await node.SendAsync($"support@{function}", "Please.");
        await node.ReadAsync(task, until: "paused");

        (await node.Inbox.GetAsync(task)).Single().Text.ShouldBe(question);
        await node.Tasks.CancelAsync(new() { TaskId = task });
    }

    [Fact]
    public void A_question_can_name_only_parameters() =>
        Should.Throw<ArgumentException>(() => AIFunctionFactory.Create((int order) => order, "refund").ApprovedBy(Addressee.Person, "Refund {ordr}?"))
            .Message.ShouldStartWith("refund has no parameter 'ordr'. It has: order.");

    [Fact]
    public async Task A_function_can_tell_the_model_why_it_has_failed()
    {
        _model.Answer(_model.Call("buy")).Answer("Sorry.");

        await node.SayAsync("support@sold", "Buy it.");

        _model.LastRequest.Last().ShouldBe("tool: Error: the function failed. It is sold out.");
    }

    [Fact]
    public async Task A_later_message_of_a_customer_steers_or_replaces()
    {
        using var erin = CurrentPerson.Use("erin");
        node.Gate = new TaskCompletionSource();
        _model.Answer(_model.Call("wait")).Answer("Both.").Answer("Berlin", StagedModel.Never).Answer("Paris.");

        await node.ReadAsync(await node.SendAsync("steered@trip", "Book it."), until: "StepFinished");
        var steering = await node.SendAsync("steered@trip", "With breakfast.");
        node.Gate.SetResult();
        (await node.ReadAsync(steering)).ShouldBe(["Completed"]);
        await node.ReadAsync(await node.SendAsync("replacing@trip", "To Berlin."), until: "Berlin");
        await node.SayAsync("replacing@trip", "No, Paris.");

        (await node.Transcripts.GetAsync("replacing@trip")).Select(one => one.State).ShouldBe([ExchangeState.Stopped, ExchangeState.Completed]);
    }
}
