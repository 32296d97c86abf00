using System.Text;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Gateway.Protocols.A2A;
using AgentNet.Gateway.Tasks;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Gateway.Tests;

public sealed class TimeConverterTests
{
    [Theory]
    [InlineData("2026-12-21T10:00:00", "2026-12-21T10:00:00+00:00")]
    [InlineData("2026-12-21T10:00:00+09:00", "2026-12-21T10:00:00+09:00")]
    [InlineData("2026-12-21", "2026-12-21T00:00:00+00:00")]
    [InlineData("2026-12-21 7:00", "2026-12-21T07:00:00+00:00")]
    [InlineData("2026-12-21 10:00:00.123456+01:00", "2026-12-21T10:00:00.123456+01:00")]
    [InlineData("2026-12-21 10:00:00+01", "2026-12-21T10:00:00+01:00")]
    [InlineData("2026-12-21 10:00:00 -0500", "2026-12-21T10:00:00-05:00")]
    [InlineData("2026-12-21 10:00:00 UTC", "2026-12-21T10:00:00+00:00")]
    [InlineData("2026-12-21T10:00:00,500000000+01:00", "2026-12-21T10:00:00.5+01:00")]
    public void Bodies_parameters_inputs_and_A2A_read_a_time_in_the_same_way(string text, string time)
    {
        var expected = DateTimeOffset.Parse(time);

        ReadBody(text).EqualsExact(expected).ShouldBeTrue();
        ReadParameter(Uri.EscapeDataString(text)).ShouldBe(expected.ToUnixTimeMilliseconds());
        ReadParameter(text.Replace(" ", "%20")).ShouldBe(expected.ToUnixTimeMilliseconds(), "the + is not escaped");
        JsonSerializer.Deserialize<DateTimeOffset>($"\"{text}\"", AgentJson.Options).ShouldBe(expected);
        JsonSerializer.Deserialize<DateTimeOffset>($"\"{text}\"", A2AJson.Options).ShouldBe(expected);
    }

    [Theory]
    [InlineData("01/02/2027")]
    [InlineData("01.02.2027")]
    [InlineData("7:00")]
    [InlineData("2026-13-01")]
    [InlineData("1797847200")]
    public void What_could_be_read_as_another_time_is_refused_with_an_example(string text)
    {
        Should.Throw<AgentNetException>(() => ReadBody(text)).Message.ShouldStartWith("'$.deadline' is not a time. Write a time like 2026-12-17T10:00:00Z");
        Should.Throw<AgentNetException>(() => ReadParameter(text)).Message.ShouldContain("2026-12-17T10:00:00Z");
    }

    private static DateTimeOffset ReadBody(string text) =>
        GatewayJson.Read<RequirementsBody>(Encoding.UTF8.GetBytes($$"""{"deadline":"{{text}}"}""")).Deadline!.Value;

    private static long ReadParameter(string text) =>
        new Query(new DefaultHttpContext { Request = { QueryString = new QueryString($"?since={text}") } }, "since").Time("since");
}
