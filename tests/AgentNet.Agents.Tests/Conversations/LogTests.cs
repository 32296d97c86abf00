using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static AgentNet.ReadyAgents.Tests.Conversations.LogNode;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>What a conversation stores, and what its model reads from that.</summary>
public sealed class LogTests : IClassFixture<LogNode>
{
    private readonly LogNode _node;
    private readonly StagedModel _model;

    public LogTests(LogNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();
        _node.History = null;
    }

    [Fact]
    public async Task Turn_200_writes_no_more_than_a_short_one_and_less_than_three_times_the_text_stays()
    {
        var (before, written, text) = (new Dictionary<string, long>(), new List<long>(), 0);
        for (var turn = 1; turn <= 200; turn++)
        {
            _model.Requests.Clear();
            var id = await _node.SayAsync("support@long", $"Where is order {turn}?", Noise(500), "look_up", "look_up");
            text += 1500 + $"Where is order {turn}?".Length;
            if (turn is > 5 and < 150) continue;

            var rows = await _node.MeasureAsync("support@long", id);
            written.Add(rows.Where(row => !before.ContainsKey(row.Key)).Sum(row => row.Value));
            before = rows;
        }

        _model.Requests.Last().Messages.Count.ShouldBe((200 * 6) - 1);
        written[^50..].Average().ShouldBeLessThan(1.5 * written[..5].Average());

        // The retention deletes what belongs to tasks.
        (await _node.MeasureAsync("support@long")).Values.Sum().ShouldBeLessThan(3 * text);
    }

    [Fact]
    public async Task A_turn_uses_the_messages_of_the_last_one_and_another_node_reads_the_same_from_the_store()
    {
        await _node.SayAsync("support@same", $"Grüße \"😀\"\n{Noise(100)}", Noise(40_000), "look_up");
        await _node.SayAsync("support@same", "Yes", "Fine");
        var first = _model.Requests.Last().Messages;
        await _node.SayAsync("support@same", "Yes", "Fine");
        var warm = _model.Requests.Last().Messages;
        DropCache("support@same");
        await _node.SayAsync("support@same", "Yes", "Fine");
        var cold = _model.Requests.Last().Messages;

        warm[3].Contents[0].ShouldBeSameAs(first[3].Contents[0]);
        cold[3].Contents[0].ShouldNotBeSameAs(first[3].Contents[0]);
        JsonSerializer.Serialize(cold[..6], ChatInput.Json).ShouldBe(JsonSerializer.Serialize(warm[..6], ChatInput.Json));
        cold.Count.ShouldBe(9);
        (await _node.MeasureAsync("support@same")).Values.Sum().ShouldBeLessThan(50_000);
    }

    [Fact]
    public async Task Functions_read_the_history_and_operators_the_prompt()
    {
        var (question, answer) = (Noise(200), Noise(200));
        await _node.SayAsync("support@read", question, answer);
        var id = await _node.SayAsync("support@read", "And?", "That.", "recall");

        _model.LastRequest.Last().ShouldBe($"tool: {question} {answer}");
        var prompt = (await _node.Get<StepClient>().GetAsync(id, "model 2", _ => true, default)).Prompt!;
        StagedModel.Describe(prompt.Messages.Select(message => message.Deserialize<ChatMessage>(ChatInput.Json)!)).ShouldBe(_model.LastRequest);
    }

    [Fact]
    public async Task A_reducer_shortens_the_session_and_not_the_transcript()
    {
        _node.History = Reducing(messages => messages.Take(1).Concat(messages.Skip(1).TakeLast(2)));
        for (var turn = 1; turn <= 4; turn++) await _node.SayAsync("support@short", $"q{turn}", $"a{turn}");
        DropCache("support@short");
        await _node.SayAsync("support@short", "q5", "a5");

        _model.LastRequest.ShouldBe(["user: q1", "user: q4", "assistant: a4", "user: q5"]);
        (await _node.Get<TranscriptClient>().GetAsync("support@short")).Count.ShouldBe(5);
    }

    [Fact]
    public async Task Messages_that_a_reducer_builds_anew_in_each_turn_are_stored_once()
    {
        _node.History = Reducing(messages => messages.Select(message => new ChatMessage(message.Role, message.Text)));
        for (var turn = 1; turn <= 10; turn++) await _node.SayAsync("support@copies", "Again", "Same");

        _model.LastRequest.Count().ShouldBe(19);
        (await ReadTurnsAsync("support@copies"))[^1].LogLength.ShouldBeLessThan(40);
    }

    [Theory]
    [InlineData("Fine", "user: ****")]
    [InlineData(null, "user: 1234")]
    public async Task A_message_that_is_changed_in_place_stays_so_only_if_the_turn_completes(string? answer, string expected)
    {
        var conversation = $"support@changed-{answer}";
        await _node.SayAsync(conversation, "1234", "Noted");
        await _node.SayAsync(conversation, "Thanks", "Welcome");
        _node.History = Reducing(messages =>
        {
            ((TextContent)messages[0].Contents[0]).Text = "****";
            return messages;
        });
        if (answer is null) (await _node.AskAsync(conversation, "No answer is listed.")).ShouldBe("invalid-request");
        else await _node.SayAsync(conversation, "Hide it", answer);

        _node.History = null;
        await _node.SayAsync(conversation, "Warm", "Yes");
        _model.LastRequest.First().ShouldBe(expected);
        DropCache(conversation);
        await _node.SayAsync(conversation, "Cold", "Yes");
        _model.LastRequest.First().ShouldBe(expected);
    }

    [Fact]
    public async Task A_provider_of_the_program_gets_the_whole_session()
    {
        await _node.SayAsync("support@own", "q1", "a1");
        _node.History = new OwnHistory();
        await _node.SayAsync("support@own", "q2", "a2");
        await _node.SayAsync("support@own", "q3", "a3");
        _node.History = null;
        await _node.SayAsync("support@own", "q4", "a4");
        DropCache("support@own");
        await _node.SayAsync("support@own", "q5", "a5");

        _model.Requests.Last().Messages.Select(message => message.Text).ShouldBe(["q1", "a1", "q2", "a2", "q3", "a3", "q4", "a4", "q5"]);
    }

    [Fact]
    public async Task A_team_stores_each_message_once_and_exports_its_session_whole()
    {
        List<string> texts = [];
        for (var turn = 1; turn <= 20; turn++)
        {
            texts.AddRange($"q{turn}", Noise(5000));
            if (turn == 20) DropCache("team@long");
            var id = await _node.SayAsync("team@long", texts[^2], texts[^1]);
            if (turn < 20) continue;

            (await _node.MeasureAsync("nobody@long", id)).Values.Sum().ShouldBeLessThan(20_000);
            (await _node.Get<HistoryExporter>().ExportAsync(id, default)).ShouldContain(texts[1]);
        }

        _model.Requests.Last().Messages.Select(message => message.Text).ShouldBe(texts.SkipLast(1));
        (await _node.MeasureAsync("team@long")).Where(row => !row.Key.Contains("prompt ")).Sum(row => row.Value).ShouldBeLessThan(2 * 20 * 5000);
    }

    [Fact]
    public async Task A_turn_that_ends_late_does_not_mix_with_the_one_that_has_overtaken_it()
    {
        await _node.SayAsync("support@late", "q1", "a1");
        await _node.SayAsync("support@late", "q2", "a2");
        var turns = await ReadTurnsAsync("support@late");
        var late = new ConversationTurn(turns[1]) { Messages = PayloadStore.ToInline("1\n2\n3"u8.ToArray()), LogLength = 5 };

        var read = await _node.Get<ConversationLog>().ReadMessagesAsync(
            Tenant.Current.EnterAgent("support@late"), [turns[0], late, turns[1]], new HashSet<int> { 0, 1, 2, 3 }, default);

        read.OrderBy(one => one.Number).Select(one => JsonSerializer.Deserialize<ChatMessage>(one.Json, ChatInput.Json)!.Text)
            .ShouldBe(["q1", "a1", "q2", "a2"]);
    }

    [Fact]
    public async Task A_forgotten_conversation_begins_anew_also_if_an_old_attempt_ends_late()
    {
        await _node.SayAsync("support@gone", "Secret", "Kept");
        await _node.SayAsync("support@gone", "Really?", "Yes");
        var late = new RememberTurn { AgentId = Tenant.Current.EnterAgent("support@gone"), Turn = (await ReadTurnsAsync("support@gone"))[^1] };
        await _node.Get<ConversationClient>().ForgetAsync("support@gone");
        (await _node.MeasureAsync("support@gone")).ShouldBeEmpty();
        await RestartAgentAsync("support@gone");
        _node.Get<AgentRegions>().RegionOf(late.AgentId).Tell(late, sender: null);

        await _node.SayAsync("support@gone", "Hello", "Hi");
        await RestartAgentAsync("support@gone");
        await _node.SayAsync("support@gone", "Well?", "Well.");

        _model.LastRequest.ShouldBe(["user: Hello", "assistant: Hi", "user: Well?"]);
    }

    [Fact]
    public async Task Values_that_were_replaced_leave_the_journal()
    {
        for (var turn = 1; turn <= 30; turn++) await _node.AskAsync("note@busy", $"note {turn}");
        await RestartAgentAsync("note@busy");

        (await _node.MeasureAsync("note@busy")).Values.Sum().ShouldBeLessThan(35_000);
        (await _node.AskAsync("note@busy", "last")).ShouldBe("30 note 30");
    }

    private static InMemoryChatHistoryProvider Reducing(Func<List<ChatMessage>, IEnumerable<ChatMessage>> reduce) =>
        new(new() { ChatReducer = new Reducer(reduce) });

    private void DropCache(string conversation) => _node.Get<MessageCache>().Take(Tenant.Current.EnterAgent(conversation), new ConversationTurn());

    private Task<List<ConversationTurn>> ReadTurnsAsync(string conversation) =>
        _node.Get<AgentJournal>().ReadTurnsAsync(Tenant.Current.EnterAgent(conversation));

    /// <summary>Returns when a new actor answers.</summary>
    private async Task RestartAgentAsync(string conversation)
    {
        var id = Tenant.Current.EnterAgent(conversation);
        await _node.Get<AgentRegions>().AskAsync<AgentRestarting>(new RestartAgent { AgentId = id }, default);
        await _node.Get<AgentRegions>().AskAsync<AgentHealth>(new GetHealth { AgentId = id }, default);
    }

    private sealed class Reducer(Func<List<ChatMessage>, IEnumerable<ChatMessage>> reduce) : IChatReducer
    {
        public Task<IEnumerable<ChatMessage>> ReduceAsync(IEnumerable<ChatMessage> messages, CancellationToken cancellationToken) =>
            Task.FromResult(reduce([.. messages]));
    }

    /// <summary>Takes over the state of the usual provider.</summary>
    private sealed class OwnHistory : ChatHistoryProvider
    {
        private readonly InMemoryChatHistoryProvider _inner = new();

        protected override ValueTask<IEnumerable<ChatMessage>> ProvideChatHistoryAsync(InvokingContext context, CancellationToken cancellationToken) =>
            new(_inner.GetMessages(context.Session));

        protected override ValueTask StoreChatHistoryAsync(InvokedContext context, CancellationToken cancellationToken)
        {
            _inner.GetMessages(context.Session).AddRange([.. context.RequestMessages, .. context.ResponseMessages!]);
            return default;
        }
    }
}
