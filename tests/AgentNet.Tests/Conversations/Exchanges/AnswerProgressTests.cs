using AgentNet.AI.Exchanges.Streaming;
using AgentNet.AI.Exchanges.Transcript;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.Tests.Exchanges;

public sealed class AnswerProgressTests
{
    /// <param name="arrivals">Parts as OFFSET:TEXT, those of the next attempt as OFFSET;TEXT, and the entry after '='.</param>
    /// <param name="expected">The start, end and retraction of a step are written as brackets and a backslash.</param>
    [Theory]
    [InlineData("0:ab 2:cd =abcde", "[ ab cd e ]")]
    [InlineData("2:cd 4:e =abcde", "[ abcde ]")]
    [InlineData("0:ab 4:e =abcde", "[ ab cde ]")]
    [InlineData("0:abc 0;a 1;bcd =abcd", "[ abc d ]")]
    [InlineData("0:abc 0;a 1;x 2;y =axy", "[ abc \\ [ ax y ]")]
    [InlineData("0:abc 0;ab =ab", "[ abc \\ [ ab ]")]
    [InlineData("0:abc =xyz 0:late", "[ abc \\ [ xyz ]")]
    [InlineData("0:a 1:b 0:a 1:bcd 2:c 4:e =abcde", "[ a b cd e ]")]
    [InlineData("0:a 2:c 1:bc 3:d =abcd", "[ a bc d ]")]
    [InlineData("0:a 0;x 1:b 0:abc 1;y =xy", "[ a \\ [ x y ]")]
    [InlineData("0:ab 1;y 0;xy =xy", "[ ab \\ [ xy ]")]
    public void A_reader_keeps_its_text_for_as_long_as_the_next_attempt_agrees(string arrivals, string expected)
    {
        var answer = new AnswerProgress("task");

        var updates = arrivals.Split(' ').SelectMany(arrival => arrival is ['=', .. var text]
            ? answer.Add(new TranscriptEntry([new ChatMessage(ChatRole.Assistant, text)]))
            : answer.Add(new AnswerPart(Writer: arrival[1] == ':' ? 1 : 2, Index: 1, TextOffset: arrival[0] - '0', Text: arrival[2..])));

        string.Join(' ', updates.Select(update => update switch { TextAdded added => added.Text, StepStarted => "[", StepFinished => "]", _ => "\\" }))
            .ShouldBe(expected);
    }
}
