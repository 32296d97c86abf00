using AgentNet.Agents;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>Names that come from elsewhere.</summary>
public sealed class NameTests
{
    [Fact]
    public void Capabilities_that_differ_only_in_a_dot_are_different_tools()
    {
        var names = UniqueNames.Of(["x.find", "x_find", "y.find", "submit.task"], CapabilityFunction.NameOf, name => name == "submit_task");

        names["x_find"].ShouldBe("x_find");
        names["y.find"].ShouldBe("y_find");
        names["x.find"].ShouldStartWith("x_find_");
        names["submit.task"].ShouldStartWith("submit_task_");
        names.Values.ShouldBeUnique();
    }

    [Theory]
    [InlineData("order-1", "order-1")]
    [InlineData("\"order-1\"", "order-1")]
    [InlineData("\"order-1\";version=2", "order-1")]
    [InlineData("\"say \\\"hi\\\"\"", "say \"hi\"")]
    [InlineData("", "")]
    public void A_key_in_quotes_is_the_key_without_them(string header, string key) => IdempotencyKey.Read(header).ShouldBe(key);
}
