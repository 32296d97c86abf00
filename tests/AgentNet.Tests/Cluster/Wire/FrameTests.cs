using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.Tests.Messages;

public sealed class FrameTests
{
    [Fact]
    public void Messages_are_divided_in_their_order_so_that_each_part_fits_a_frame()
    {
        const int Half = 1 << 19;

        Frame.Divide([1, Half, 3 * Half, Half, Half, 1], size => size).ShouldBe([[1, Half], [3 * Half], [Half, Half], [1]]);
    }

    [Fact]
    public void Without_messages_there_is_nothing_to_send() => Frame.Divide(Array.Empty<ResultRecorded>()).ShouldBeEmpty();
}
