using System.Text;
using System.Text.Json;
using AgentNet.Models.Servers;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class LineStreamTests
{
    private const string Token = """data: {"choices":[{"delta":{"content":"ü"}}]}""";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5000)]
    public void The_lines_are_those_of_a_stream_reader_however_they_arrive(int bytesPerRead)
    {
        var sent = new MemoryStream(Encoding.UTF8.GetBytes($"\uFEFFa\r\n\r\nü\rb\n\n\r{new string('c', 10_000)}\r\nlast"));
        var buffer = new LineBuffer();
        List<string> lines = [];
        while (!buffer.IsComplete)
        {
            var space = buffer.GetSpace().Span;
            buffer.Add(sent.Read(space[..Math.Min(bytesPerRead, space.Length)]));
            for (; buffer.TryPeek(out var line); buffer.Advance()) lines.Add(Encoding.UTF8.GetString(line));
        }

        using var reader = new StreamReader(new MemoryStream(sent.ToArray()));
        foreach (var line in lines) line.ShouldBe(reader.ReadLine());
        reader.ReadLine().ShouldBeNull();
    }

    [Fact]
    public async Task Tokens_that_arrive_together_take_one_read_which_a_later_broken_event_does_not_fail()
    {
        await using var answer = new RepairedStream(new MemoryStream(Encoding.UTF8.GetBytes($"{Token}\n{Token}\ndata: {{broken}}\n")));
        var read = new byte[1000];

        Encoding.UTF8.GetString(read, 0, await answer.ReadAsync(read)).ShouldBe($"{Token}\n\n{Token}\n\n");
        await Should.ThrowAsync<JsonException>(() => answer.ReadAsync(read).AsTask());
    }
}
