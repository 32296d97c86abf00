using System.Collections.Concurrent;
using System.IO.Pipelines;
using AgentNet.Workers.HostedWorkers;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.HostedWorkers;

public sealed class ProgramOutputTests
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData("one\n\ntwo", "one||two")]
    [InlineData("one\r\n\r\ntwo\r\n", "one||two")]
    [InlineData("\r 10%\r 50%\r100%\ndone\n", "100%|done")]
    public async Task Lines_are_logged_as_a_terminal_would_show_them(string printed, string logged)
    {
        await ProgramOutput.ReadLinesAsync(new StringReader(printed), _lines.Enqueue, _clock);

        string.Join('|', _lines).ShouldBe(logged);
    }

    [Fact]
    public async Task A_line_is_logged_although_its_end_is_late()
    {
        var pipe = new Pipe();
        await pipe.Writer.WriteAsync("Loading..."u8.ToArray());
        var reading = ProgramOutput.ReadLinesAsync(new StreamReader(pipe.Reader.AsStream()), _lines.Enqueue, _clock);

        await Wait.UntilAsync(() =>
        {
            _clock.Advance(ProgramOutput.LineTimeout);
            return !_lines.IsEmpty;
        });
        await pipe.Writer.WriteAsync("\nready\n"u8.ToArray());
        await pipe.Writer.CompleteAsync();
        await reading;

        _lines.ShouldBe(["Loading...", "ready"]);
    }
}
