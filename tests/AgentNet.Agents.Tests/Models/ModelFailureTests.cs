using AgentNet.Models.Requests;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class ModelFailureTests
{
    [Fact]
    public void A_model_that_cannot_be_reached_is_named_by_its_address()
    {
        var refused = new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused (localhost:11434)");

        ModelFailure.Describe(new AggregateException("Retry failed after 4 tries.", refused, refused)).ShouldBe("it cannot be reached: Connection refused (localhost:11434)");
    }
}
