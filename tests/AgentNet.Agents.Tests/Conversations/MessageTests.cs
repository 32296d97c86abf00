using AgentNet.Agents;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.Storage;
using AgentNet.Tenants;
using LinqToDB;
using LinqToDB.Async;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.ReadyAgents.Tests.Conversations.ConversationNode;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class MessageTests : IClassFixture<ConversationNode>
{
    private readonly ConversationNode _node;
    private readonly StagedModel _model;

    public MessageTests(ConversationNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();
    }

    [Fact]
    public async Task Roles_files_and_options_reach_the_model_and_usage_comes_back()
    {
        _model.Answer("A cat.");
        ChatMessage[] messages = [new(ChatRole.System, "Be brief."), new(ChatRole.User, [new TextContent("What is this?"), Picture()])];

        var response = await _node.Keyed("support").RunAsync(messages, options: new ChatClientAgentRunOptions(new ChatOptions { Temperature = 0.25f }));

        response.Text.ShouldBe("A cat.");
        response.Usage!.TotalTokenCount.ShouldBe(110);
        _model.LastRequest.ShouldBe(["system: Be brief.", "user: What is this? + image/png of 100"]);
        _model.Requests.Last().Options!.Temperature.ShouldBe(0.25f);
    }

    [Fact]
    public async Task Files_of_the_model_and_of_its_functions_come_back()
    {
        _model.Answer(_model.Call("label")).Answer("Here.", Picture(7)).Answer(Picture(8));

        var response = await _node.Keyed("support").RunAsync("Draw.");
        var streamed = await _node.Keyed("support").RunStreamingAsync("Again.").ToAgentResponseAsync();

        StagedModel.Describe(response.Messages).Last().ShouldBe("assistant: Here. + application/pdf of 4 + image/png of 7");
        StagedModel.Describe(streamed.Messages).ShouldBe(["assistant: image/png of 8"]);
        StagedModel.Describe(_model.Requests.ElementAt(1).Messages).Last().ShouldBe("tool: [The file label.pdf was given to the user]");
    }

    [Fact]
    public async Task A_result_that_is_only_text_says_that_there_was_a_file()
    {
        _model.Answer(Picture());

        (await _node.Tasks.CallAsync<string>("support", "Draw.")).ShouldStartWith("[A file of the type image/png");
    }

    [Fact]
    public async Task A_file_is_stored_once_and_shown_in_every_later_turn()
    {
        _model.Answer("Seen.").Answer("Again.").Answer("Still.");

        await _node.SayAsync("support@once", "Look.", Picture(90_000));
        await _node.SayAsync("support@once", "Look again.", Picture(90_000));
        await _node.SayAsync("support@once", "And now?");

        _model.LastRequest.Count(message => message.Contains("image/png of 90000")).ShouldBe(2);
        var rows = await _node.Services.GetRequiredService<Database>().ReadAsync(db => db.GetTable<PayloadRow>().ToListAsync());
        rows.Count(row => row.Owner == Tenant.Current.EnterAgent("support@once") && row.Content.Length > 90_000).ShouldBe(1);
        var file = (await _node.Transcripts.GetAsync("support@once"))[0].Input[0].Contents.OfType<HostedFileContent>().Single();
        (await _node.Transcripts.GetFileAsync("support@once", file.FileId)).ShouldSatisfyAllConditions(
            read => read.Data.Length.ShouldBe(90_000), read => read.Name.ShouldBe("photo.png"), read => read.MediaType.ShouldBe("image/png"));
        (await Should.ThrowAsync<AgentNetException>(_node.Transcripts.GetFileAsync("support@other", file.FileId))).Code.ShouldBe("unknown-file");
    }

    [Fact]
    public async Task A_text_file_reaches_the_model_as_text_in_any_encoding()
    {
        _model.Answer("Read.");
        byte[] utf16 = [0xFF, 0xFE, .. System.Text.Encoding.Unicode.GetBytes("Größe")];

        await _node.SayAsync("support@text", "Read.", new DataContent(utf16, "text/csv") { Name = "sizes.csv" });

        _model.LastRequest.Single().ShouldEndWith("[The file sizes.csv contains:]\nGröße");
    }

    [Theory]
    [InlineData("support", "image/png", 100_001, "file-too-large", "The file 'a' has 98 KB. Send one of at most 97 KB.")]
    [InlineData("support", "application/zip", 1, "file-unsupported", "The file 'a' is of a type that this agent cannot read. Send PNG, JPEG, GIF, WEBP, PDF or text.")]
    [InlineData("support", "image/png", 0, "file-unsupported", "The file 'a' is empty. Choose it again.")]
    [InlineData("echo", "image/png", 1, "file-unsupported", "This agent cannot read files. Send only text.")]
    public async Task A_file_that_the_agent_cannot_take_is_refused_before_the_turn(string agent, string type, int size, string code, string words)
    {
        var message = new ChatMessage(ChatRole.User, [new DataContent(new byte[size], type) { Name = "a" }]);

        var refused = await Should.ThrowAsync<AgentNetException>(_node.Keyed(agent).RunAsync(message));

        (refused.Code, refused.Message).ShouldBe((code, words));
        _model.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task An_earlier_file_that_the_model_refuses_does_not_end_the_conversation()
    {
        var refusal = new HttpRequestException("This model takes no images.", null, System.Net.HttpStatusCode.BadRequest);
        _model.Answer("Seen.").Answer(refusal).Answer("Fine.");
        await _node.SayAsync("support@changed", "Look.", Picture());

        (await _node.SayAsync("support@changed", "Well?")).Problem.ShouldBeNull();

        _model.LastRequest.First().ShouldBe("user: Look. + [The file photo.png is left out here]");
    }

    [Fact]
    public async Task A_function_gets_the_services_and_the_files_of_its_task()
    {
        _model.Answer(_model.Call("file")).Answer("Done.");

        await _node.SayAsync("support@filing", "File this.", Picture());

        _model.LastRequest.Last().ShouldBe("tool: photo.png filed");
    }

    [Fact]
    public async Task A_typed_run_and_typed_calls_return_records()
    {
        _model.Answer("Let me see.", _model.Call("refund")).Answer("""{"urgency":1}""");
        _model.Answer("```json\n{\"urgency\":2}\n```").Answer("""{"urgency":3}""").Answer("""{"result":[{"urgency":4}]}""");

        (await _node.Keyed("support").RunAsync<Triage>("Sort it.")).Result.Urgency.ShouldBe(1);
        (await _node.Tasks.CallAsync<Triage>("support", "Sort it."))!.Urgency.ShouldBe(2);
        (await _node.Tasks.CallAsync<int>("sort", "Sort it.")).ShouldBe(3);
        (await _node.Tasks.CallAsync<List<Triage>>("support", "Sort them.")).ShouldBe([new Triage(4)]);

        _model.Requests.Select(request => ((ChatResponseFormatJson)request.Options!.ResponseFormat!).Schema!.Value)
            .ShouldAllBe(schema => schema.GetProperty("type").GetString() == "object" && schema.GetRawText().Contains("urgency"));
    }

    [Theory]
    [InlineData("Very urgent.", "it is not JSON")]
    [InlineData("""{"urgency":"high"}""", "urgency")]
    public async Task An_answer_that_does_not_fit_the_type_fails_the_call(string answer, string reason)
    {
        _model.Answer(answer);

        var failed = await Should.ThrowAsync<AgentNetException>(_node.Tasks.CallAsync<Triage>("support", "Sort it."));

        failed.Code.ShouldBe("schema-violation");
        failed.Message.ShouldContain(reason);
    }

    [Fact]
    public async Task A_transcript_is_read_in_pages_and_outlives_the_tasks()
    {
        for (var number = 1; number <= 3; number++)
        {
            _model.Answer($"Answer {number}");
            await _node.Tasks.CallAsync<string>("support", $"Question {number}", new() { Agent = "support@pages" });
        }

        await _node.RestartAsync();
        var newest = await _node.Transcripts.GetAsync("support@pages", limit: 2);
        await _node.Services.GetRequiredService<ConversationStore>().DeleteTasksAsync(Tenant.Current.EnterAgent("support@pages"), default);
        var oldest = await _node.Transcripts.GetAsync("support@pages", before: newest[0].Position, limit: 2);

        oldest.Concat(newest).Select(exchange => $"{exchange.Input[0].Text}: {exchange.Answer[0].Text}, {exchange.State}")
            .ShouldBe(["Question 1: Answer 1, Completed", "Question 2: Answer 2, Completed", "Question 3: Answer 3, Completed"]);
    }

    [Fact]
    public async Task Forgetting_deletes_the_transcript_and_its_files_also_during_an_answer()
    {
        _model.Answer("Half a", StagedModel.Never);
        var id = await _node.SendAsync("support@gone", "Look.", Picture());
        await _node.ReadAsync(id, until: "Half a");

        await _node.Services.GetRequiredService<ConversationClient>().ForgetAsync("support@gone");
        await _node.RestartAsync();

        (await _node.Transcripts.GetAsync("support@gone")).ShouldBeEmpty();
        var rows = await _node.Services.GetRequiredService<Database>().ReadAsync(db => db.GetTable<PayloadRow>().ToListAsync());
        var unsettled = await _node.Services.GetRequiredService<PayloadStore>().FindWritesAsync(DateTimeOffset.MaxValue, 10_000, default);

        // The attempt may store its prompt before it learns of its end. The cleaner deletes that.
        rows.Where(row => row.Owner.EndsWith("gone")).ShouldAllBe(row => PromptStore.Owns(row.Hash) && unsettled.Exists(write => write.Owner == row.Owner));
    }

    [Fact]
    public async Task An_agent_without_a_model_has_a_transcript_of_the_messages_that_it_got()
    {
        var id = await _node.SendAsync("echo@plain", """{"$from":"other"}""");

        (await _node.ReadAsync(id))[^1].ShouldBe("Completed");
        (await _node.Transcripts.GetAsync("echo@plain")).Single().ShouldSatisfyAllConditions(
            exchange => exchange.State.ShouldBe(ExchangeState.Completed), exchange => exchange.Answer.Single().Text.ShouldContain("other"));
    }

    [Fact]
    public async Task The_text_of_an_exception_reaches_neither_the_model_nor_the_reader()
    {
        _model.Answer(_model.Call("crash", "now")).Answer(new PermanentTaskException("own-code", "Password=swordfish"));

        var updates = await _node.ReadAsync(await _node.SendAsync("support@crash", "Crash."));

        updates[^2..].ShouldBe(["result Error: the tool failed.", "Failed The answer failed. Try again later."]);
        string.Concat(_model.LastRequest).ShouldNotContain("swordfish");
    }
}
