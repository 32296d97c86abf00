using System.Runtime.CompilerServices;
using System.Threading.Channels;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>The tests leave the context of the runner, so that a token which is written is also read at once.</summary>
public sealed class PacedTokensTests
{
    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(10);

    private readonly FakeTimeProvider _clock = new();
    private readonly ChannelModel _model = new();
    private readonly List<string> _read = [];

    [Theory]
    [InlineData(0, 0)]
    [InlineData(4, 0)]
    [InlineData(14, 30)]
    [InlineData(5000, 90)]
    public void The_period_grows_with_the_streams_for_each_core(int streams, int milliseconds)
    {
        var pace = new TokenPace(cores: 2);
        pace.AddStreams(streams);

        pace.Period.TotalMilliseconds.ShouldBe(milliseconds);
    }

    [Fact]
    public void Streams_wake_together_but_none_later_than_it_wants()
    {
        var pace = new TokenPace(cores: 2);
        pace.Align(8 * Gap, _clock).ShouldBe(8 * Gap);
        _clock.Advance(3 * Gap);

        pace.Align(8 * Gap, _clock).ShouldBe(5 * Gap);
        pace.Align(2 * Gap, _clock).ShouldBe(2 * Gap);

        _clock.Advance(5 * Gap);
        pace.Align(8 * Gap, _clock).ShouldBe(8 * Gap);
    }

    [Fact]
    public Task An_idle_node_passes_each_token_on_at_once() => RunAsync(streams: 0, () =>
    {
        Write("a", "b", "c");

        _read.ShouldBe(["a", "b", "c"]);
    });

    [Fact]
    public Task A_busy_node_joins_all_but_the_first_token_and_holds_none_back_while_the_model_pauses() => RunAsync(streams: 100, () =>
    {
        Write("a", "b", "c", "d");
        _read.ShouldBe(["a"]);

        _clock.Advance(6 * Gap);
        _read.ShouldBe(["a", "bcd"]);

        _clock.Advance(10 * Gap);
        Write("e");
        _read.ShouldBe(["a", "bcd", "e"]);
    });

    [Fact]
    public Task A_piece_is_small_enough_for_a_budget_to_cut_the_answer_off() => RunAsync(streams: 100, () =>
    {
        Write([.. Enumerable.Repeat(new string('x', 150), 6)]);
        _clock.Advance(10 * Gap);

        _read.Select(piece => piece.Length).ShouldBe([150, 300, 150, 150, 150]);
    });

    [Fact]
    public Task Other_contents_keep_their_place() => RunAsync(streams: 100, () =>
    {
        Write("a", "b");
        _model.Write(new TextReasoningContent("why"));
        _model.Write(new TextContent("cited") { Annotations = [new CitationAnnotation()] });
        _model.Write(new FunctionCallContent("1", "order"));
        _clock.Advance(10 * Gap);

        _read.ShouldBe(["a", "b", "why", "cited", "order"]);
    });

    [Fact]
    public Task A_client_in_which_no_tokens_gather_is_not_slowed_down() => RunAsync(streams: 100, () =>
    {
        Write("a", "b");
        _clock.Advance(8 * Gap);

        Write("c", "d");

        _read.ShouldBe(["a", "b", "c", "d"]);
    });

    [Fact]
    public async Task The_text_before_a_failure_arrives()
    {
        await Should.ThrowAsync<IOException>(() => RunAsync(streams: 100, () =>
        {
            Write("a", "b", "c");
            _model.End(new IOException());
            _clock.Advance(10 * Gap);
        }));

        _read.ShouldBe(["a", "bc"]);
    }

    [Fact]
    public Task A_reader_can_leave_while_the_model_is_silent() => Task.Run(async () =>
    {
        var pace = new TokenPace(cores: 1);
        var reading = ReadAsync(pace, streams: 100, pieces: 2);

        Write("a", "b", "c");
        _clock.Advance(10 * Gap);

        await reading.WaitAsync(TimeSpan.FromMinutes(1));
        _read.ShouldBe(["a", "bc"]);
    });

    [Theory]
    [InlineData(true, "a bc")]
    [InlineData(false, "a b c")]
    public Task A_configured_model_joins_tokens_only_for_an_added_agent(bool isRequested, string pieces) => Task.Run(async () =>
    {
        var pace = new TokenPace(cores: 1);
        pace.AddStreams(100);
        using var configured = PacedTokens.OnRequest(_model, pace, _clock);
        if (isRequested) PacedTokens.Request();
        var reading = ReadAsync(PacedTokens.Over(configured), int.MaxValue);

        Write("a", "b", "c");
        _clock.Advance(10 * Gap);
        _model.End();

        await reading;
        _read.ShouldBe(pieces.Split(' '));
    });

    private Task RunAsync(int streams, Action test) => Task.Run(async () =>
    {
        var reading = ReadAsync(new TokenPace(cores: 1), streams, int.MaxValue);
        test();
        _model.End();
        await reading;
    });

    private async Task ReadAsync(TokenPace pace, int streams, int pieces)
    {
        pace.AddStreams(streams);
        using var paced = new PacedTokens(_model, pace, _clock);
        await ReadAsync(paced, pieces);
    }

    private async Task ReadAsync(IChatClient paced, int pieces)
    {
        await foreach (var update in paced.GetStreamingResponseAsync([]))
        {
            _read.Add(update.Contents[0] is FunctionCallContent call ? call.Name : $"{update.Contents[0]}");
            if (_read.Count == pieces) return;
        }
    }

    private void Write(params string[] tokens)
    {
        foreach (var token in tokens)
        {
            _clock.Advance(Gap);
            _model.Write(new TextContent(token));
        }
    }

    private sealed class ChannelModel : TestModel
    {
        private readonly Channel<ChatResponseUpdate> _updates = Channel.CreateUnbounded<ChatResponseUpdate>(new() { AllowSynchronousContinuations = true });

        public void Write(AIContent content) => _updates.Writer.TryWrite(Update(content));

        public void End(Exception? error = null) => _updates.Writer.TryComplete(error);

        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            // A channel continues on another thread if its wait can be cancelled.
            await using var stop = cancellationToken.Register(() => End(new OperationCanceledException()));
            await foreach (var update in _updates.Reader.ReadAllAsync(CancellationToken.None)) yield return update;
        }
    }
}
