using System.Text;
using AgentNet.Models.Servers;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class TextEventTests
{
    [Theory]
    [InlineData("""{"id":"1","object":"chat.completion.chunk","created":1,"choices":[{"index":0,"delta":{"content":"a\"b"},"finish_reason":null}]}""", "a\"b")]
    [InlineData("""{"choices":[{"delta":{"role":"assistant","content":""}}],"usage":null}""", "")]
    [InlineData("""{"choices":[{"delta":{"content":"a"},"finish_reason":"stop"}]}""", null)]
    [InlineData("""{"choices":[{"delta":{"content":"a","reasoning_content":"b"}}]}""", null)]
    [InlineData("""{"choices":[{"delta":{"content":"a"}},{"delta":{"content":"b"}}]}""", null)]
    [InlineData("""{"choices":[null,{"delta":{"content":"a"}}]}""", null)]
    [InlineData("""{"choices":[{"delta":{"content":[{"text":"a"}]}}]}""", null)]
    [InlineData("""{"choices":[{"delta":{"content":"a"}}],"created":1.5}""", null)]
    [InlineData("""{"choices":[{"delta":{"content":"a"}}],"error":{"message":"b"}}""", null)]
    public void Only_an_event_with_nothing_but_text_passes_without_repair(string json, string? text) =>
        TextEvent.Read(Encoding.UTF8.GetBytes(json)).ShouldBe(text);
}
