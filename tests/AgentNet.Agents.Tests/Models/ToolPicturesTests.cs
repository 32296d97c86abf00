using System.ClientModel;
using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class ToolPicturesTests
{
    private static readonly JsonElement Result = JsonElement.Parse("""[{ "type": "text", "text": "Here it is." }, { "type": "image", "mimeType": "image/png", "data": "AQID" }]""");

    private static readonly ChatMessage[] Conversation =
    [
        new(ChatRole.Assistant, [new FunctionCallContent("1", "screenshot"), new FunctionCallContent("2", "add")]),
        new(ChatRole.Tool, [new FunctionResultContent("1", Result)]),
        new(ChatRole.Tool, [new FunctionResultContent("2", 3)]),
    ];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_model_sees_the_pictures_of_tools_after_all_results(bool isStreamed)
    {
        var model = new Model(takesPictures: true);

        await AskAsync(model, isStreamed);

        var seen = model.Requests.Single();
        seen.Select(message => message.Role).ShouldBe([ChatRole.Assistant, ChatRole.Tool, ChatRole.Tool, ChatRole.User]);
        ((FunctionResultContent)seen[1].Contents[0]).Result.ShouldBe("Here it is.\n[Picture 1, see below.]");
        seen[3].Contents.OfType<DataContent>().Single().Data.ToArray().ShouldBe([1, 2, 3]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_model_that_does_not_accept_pictures_gets_a_note_instead(bool isStreamed)
    {
        var model = new Model(takesPictures: false);

        await AskAsync(model, isStreamed);

        model.Requests.Count.ShouldBe(2);
        ((FunctionResultContent)model.Requests[1][1].Contents[0]).Result.ShouldBe("Here it is.\n[A picture, which you cannot see.]");
    }

    [Fact]
    public async Task An_earlier_picture_that_the_model_refuses_does_not_hide_the_newest()
    {
        var model = new Model(takesPictures: true) { MaxPictures = 1 };
        using var client = new ToolPictures(model);

        await client.GetResponseAsync([.. Conversation, .. Conversation]);

        model.Requests[^1].SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(result => $"{result.Result}")
            .ShouldBe(["Here it is.\n[A picture, which you cannot see.]", "3", "Here it is.\n[Picture 1, see below.]", "3"]);
    }

    private static async Task AskAsync(Model model, bool isStreamed)
    {
        using var client = new ToolPictures(model);
        if (isStreamed) await client.GetStreamingResponseAsync(Conversation).ToChatResponseAsync();
        else await client.GetResponseAsync(Conversation);
    }

    private sealed class Model(bool takesPictures) : TestModel
    {
        public List<List<ChatMessage>> Requests { get; } = [];

        public int MaxPictures { get; init; } = takesPictures ? int.MaxValue : 0;

        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            Requests.Add(messages);
            yield return messages.Sum(message => message.Contents.OfType<DataContent>().Count()) <= MaxPictures
                ? Say("I see.")
                : throw new ClientResultException("This model takes no pictures.", new Refusal());
        }
    }

    private sealed class Refusal : System.ClientModel.Primitives.PipelineResponse
    {
        public override int Status => 400;

        public override string ReasonPhrase => "Bad Request";

        public override Stream? ContentStream { get; set; }

        public override BinaryData Content => BinaryData.Empty;

        protected override System.ClientModel.Primitives.PipelineResponseHeaders HeadersCore => throw new NotSupportedException();

        public override BinaryData BufferContent(CancellationToken cancellationToken = default) => Content;

        public override ValueTask<BinaryData> BufferContentAsync(CancellationToken cancellationToken = default) => new(Content);

        public override void Dispose()
        {
        }
    }
}
