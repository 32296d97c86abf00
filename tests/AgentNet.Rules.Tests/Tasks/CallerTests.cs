using AgentNet.Messages;
using AgentNet.Tasks;
using Google.Protobuf;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class CallerTests
{
    private readonly TaskRequest _request = new() { Id = "a", CallerNode = "n1", Caller = new Payload { Inline = ByteString.CopyFromUtf8("Ada") } };

    [Fact]
    public void A_request_that_is_repeated_on_another_node_with_other_claims_is_the_same() =>
        EndedTask.FingerprintOf(_request).ShouldBe(EndedTask.FingerprintOf(new TaskRequest { Id = "a" }));

    [Fact]
    public void Forgetting_erases_the_caller_from_the_journal()
    {
        TaskEraser.Erase(new TaskEvent { Submitted = _request });
        _request.Caller.ShouldBeNull();
    }
}
