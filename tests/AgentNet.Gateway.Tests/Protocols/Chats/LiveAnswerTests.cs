using System.Runtime.CompilerServices;
using System.Threading.Channels;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Streaming;
using AgentNet.Common.Text;
using AgentNet.Messages;
using AgentNet.Tasks;
using Akka.Actor;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>The model writes on one node, and the answer is read on another.</summary>
[NotUnder(Profile.Replicated, "The replicas of a profile belong to one node.")]
public sealed class LiveAnswerTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly TypedModel _model = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));
    private WebApplication _writer = null!;
    private WebApplication _reader = null!;

    private ExchangeClient Exchanges => _reader.Services.GetRequiredService<ExchangeClient>();

    private TaskClient Tasks => _reader.Services.GetRequiredService<TaskClient>();

    public async Task InitializeAsync()
    {
        _writer = await GatewayNode.StartAsync(_folder.Path, net => net.AddAgent(new ChatClientAgent(_model, name: "talker")));
        _reader = await JoinAsync("n2");
        await Wait.UntilAsync(async () => await _reader.Services.GetRequiredService<AgentNet.Agents.AgentClient>().DescribeAsync("talker") is not null);
    }

    public async Task DisposeAsync()
    {
        foreach (var node in (WebApplication[])[_reader, _writer])
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }

        _limit.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_token_reaches_its_readers_without_being_stored_and_counts_after_a_stop()
    {
        const int Tokens = 100;
        var events = await Tasks.FollowAsync(cancellationToken: _limit.Token);
        var id = await SendAsync("Count.");
        await using var texts = FollowAsync(id).GetAsyncEnumerator();

        // The model writes a token only when the reader has the one before.
        for (var token = 0; token < Tokens; token++)
        {
            _model.Words.Writer.TryWrite($"{token} ");
            (await texts.MoveNextAsync()).ShouldBeTrue();
            texts.Current.ShouldBe($"{token} ");
        }

        var written = string.Concat(Enumerable.Range(0, Tokens).Select(token => $"{token} "));
        await using var late = FollowAsync(id).GetAsyncEnumerator();
        for (var read = ""; read != written; read += late.Current) (await late.MoveNextAsync()).ShouldBeTrue(read);

        _model.Words.Writer.TryWrite("stop");
        (await texts.MoveNextAsync()).ShouldBeTrue();
        await Tasks.CancelAsync(new() { TaskId = id }, _limit.Token);
        await SendAsync("Go on.");

        (await Wait.UntilAsync(() => _model.LastRequest, request => request.Contains("Go on."))).ShouldContain(text => text.StartsWith($"{written}stop"));
        (await CountPartsAsync(events, id)).ShouldBeLessThan(Tokens / 2);
    }

    [Fact]
    public async Task A_node_that_neither_writes_nor_reads_an_answer_is_not_asked_for_it()
    {
        await using var other = await JoinAsync("n3");
        await Wait.UntilAsync(() => ClusterOf(_reader).State.Members.Count, count => count == 3);
        var id = await SendAsync("Count.");
        await using var texts = FollowAsync(id).GetAsyncEnumerator();

        _model.Words.Writer.TryWrite("one");
        (await texts.MoveNextAsync()).ShouldBeTrue();

        await Wait.UntilAsync(() => _writer.Services.GetRequiredService<LiveAnswers>().Followed.Count, count => count == 1);
        other.Services.GetRequiredService<LiveAnswers>().Followed.ShouldBeEmpty();
        _model.Words.Writer.Complete();
        await other.StopAsync();
    }

    [Fact]
    public async Task A_caller_outside_of_a_chat_gets_all_text_while_the_model_is_silent()
    {
        var events = await Tasks.FollowAsync(cancellationToken: _limit.Token);
        foreach (var word in (string[])["Let ", "me ", "search."]) _model.Words.Writer.TryWrite(word);
        await Tasks.SubmitAsync(new TaskRequest { Capability = "talker", Input = Payload.FromObject("Hello") }, _limit.Token);

        var read = "";
        await foreach (var happened in events)
            if (happened.Part is { } part && (read += await Tasks.ReadAsync<string>(part, _limit.Token)).EndsWith('.')) break;

        read.ShouldBe("Let me search.");
        _model.Words.Writer.Complete();
    }

    private static Akka.Cluster.Cluster ClusterOf(WebApplication node) => Akka.Cluster.Cluster.Get(node.Services.GetRequiredService<ActorSystem>());

    private Task<WebApplication> JoinAsync(string name)
    {
        var seed = ClusterOf(_writer).SelfAddress;
        return GatewayNode.StartAsync(
            _folder.Path, _ => { }, ("AgentNet:Name", name), ("AgentNet:Service", "chat"), ("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}"));
    }

    private static async Task<int> CountPartsAsync(IAsyncEnumerable<TaskEvent> events, string id)
    {
        var count = 0;
        await foreach (var happened in events)
        {
            if (happened.TaskId == id && happened.Ended is not null) break;
            if (happened.TaskId == id && happened.Part is not null) count++;
        }

        return count;
    }

    private async Task<string> SendAsync(string text) =>
        (await Exchanges.SendAsync(await Exchanges.CreateRequestAsync("talker", "thread", [new(ChatRole.User, text)], null, _limit.Token), _limit.Token)).Id;

    private async IAsyncEnumerable<string> FollowAsync(string id)
    {
        await foreach (var update in Exchanges.FollowAsync(id, _limit.Token))
            if (update is ExchangeUpdate.TextAdded added) yield return added.Text;
    }

    /// <summary>A model that answers with the words that the test types.</summary>
    private sealed class TypedModel : TestModel
    {
        public Channel<string> Words { get; } = Channel.CreateUnbounded<string>();

        public List<string> LastRequest { get; private set; } = [];

        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            LastRequest = [.. messages.Select(message => message.Text)];
            await foreach (var word in Words.Reader.ReadAllAsync(cancellationToken)) yield return new ChatResponseUpdate(ChatRole.Assistant, word);
        }
    }
}
