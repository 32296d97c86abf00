using System.Text;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Exchanges.Transcript;

namespace AgentNet.Tests.Exchanges;

public sealed class DeltaTests
{
    private const string Packed = "01274C2F2E8101B00204486921F002027417800302311BA701023221B401";

    [Fact]
    public void Any_content_comes_back_also_when_the_transcript_has_grown()
    {
        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var source = random.GetItems("ab\0"u8, random.Next(round % 100 == 0 ? 50_000 : 60));
            byte[] content = [.. Enumerable.Range(0, random.Next(4)).SelectMany(_ => random.GetItems("abc"u8, random.Next(12)).Concat(Slice(source)))];

            var delta = new Delta(round, source).Write(content);

            Delta.SourceOf(delta).ShouldBe(round);
            Delta.Read(delta, [.. source, .. "later"u8]).AsSpan().SequenceEqual(content).ShouldBeTrue($"Round {round} differs.");
        }

        IEnumerable<byte> Slice(byte[] source) => source.Skip(random.Next(source.Length + 1)).Take(random.Next(source.Length + 1));
    }

    [Fact]
    public void A_stored_entry_of_a_transcript_stays_readable() =>
        Encoding.UTF8.GetString(EntryPacking.Unpack(Convert.FromHexString(Packed))).ShouldBe(
            """{"messages":[{"role":"user","contents":[{"$type":"text","text":"Hi"}]}],"taskId":"t","sentAt":1,"afterTurn":2,"isLast":false}""");

    [Fact]
    public void Text_of_the_transcript_takes_a_few_bytes_and_cannot_be_read_without_it()
    {
        var source = new Random(1).GetItems("abcdefghijklmnopqrstuvwxyz "u8, 2_000_000);

        var delta = new Delta(7, source).Write([.. "{\"text\":\""u8, .. source.AsSpan(1001, 1_500_000), .. "\"}"u8]);

        delta.Length.ShouldBeLessThan(40);
        Delta.Read(delta, source.AsSpan(0, 1_000_000)).ShouldBeNull();
        Delta.Read(delta, [0, .. source]).ShouldBeNull();
    }
}
