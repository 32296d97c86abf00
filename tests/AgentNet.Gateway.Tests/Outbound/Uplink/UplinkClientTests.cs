using System.Net;
using System.Text;
using AgentNet.Gateway.Api.Workers;
using AgentNet.Gateway.Outbound.Uplink;
using AgentNet.Gateway.Tests.Client;
using AgentNet.Gateway.Workers;
using AgentNet.Workers;

namespace AgentNet.Gateway.Tests.Uplink;

public sealed class UplinkClientTests
{
    private const string Lost = """{ "code": "attempt-lost", "detail": "The task was cancelled." }""";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(200, "<html>", null, "is not the address of a node. Correct AgentNet:Uplink:Url.")]
    [InlineData(200, """{ "id": "another" }""", null, "is not the address of a node")]
    [InlineData(404, "", null, "is not the address of a node")]
    [InlineData(302, "", null, "is not the address of a node")]
    [InlineData(401, "", null, "requires a key. Set AgentNet:Uplink:Key.")]
    [InlineData(401, "", "old", "does not accept the key in AgentNet:Uplink:Key")]
    [InlineData(403, """{ "code": "not-allowed", "detail": "It may only read." }""", "old", "refuses this: It may only read.")]
    public async Task It_says_which_setting_to_correct(int status, string answer, string? key, string reason)
    {
        using var there = Connect(_ => (status, answer), key);

        (await Should.ThrowAsync<HttpRequestException>(there.IntroduceAsync(new WorkerBody("factory-1", []), default))).Message.ShouldContain(reason);
    }

    [Fact]
    public async Task Reports_arrive_in_order_and_the_result_comes_last()
    {
        var sent = new List<string>();
        using var there = Connect(request =>
        {
            sent.Add(request);
            return (204, "");
        });
        var reports = new UplinkReports(there, "token");
        reports.Progress(0.1, "begun");
        reports.Progress(0.5, new string('x', 20_000));
        reports.Add(new ReportBody(Part: new RawJson("1"u8.ToArray()), PartNumber: 0));
        reports.Add(new ReportBody(Part: new RawJson("2"u8.ToArray()), PartNumber: 1));
        reports.Complete(new RawJson("[1,2]"u8.ToArray()));

        (await reports.SendAsync(default).WaitAsync(Patience)).ShouldBeTrue();

        sent[2].ShouldStartWith("progress {\"fraction\":0.5,");
        sent.ShouldBe(["progress {\"part\":1,\"partNumber\":0}", "progress {\"part\":2,\"partNumber\":1}", sent[2], "complete [1,2]"]);
    }

    [Fact]
    public async Task A_result_that_is_refused_there_fails_the_task()
    {
        var sent = new List<string>();
        using var there = Connect(request =>
        {
            sent.Add(request);
            return request.StartsWith("complete", StringComparison.Ordinal) ? (422, """{ "code": "schema-violation", "detail": "It is no text." }""") : (204, "");
        });
        var reports = new UplinkReports(there, "token");
        reports.Complete(new RawJson("1"u8.ToArray()));

        (await reports.SendAsync(default).WaitAsync(Patience)).ShouldBeTrue();

        sent.ShouldBe(["complete 1", """fail {"message":"It is no text.","code":"schema-violation","permanent":true}"""]);
    }

    [Fact]
    public async Task A_result_that_is_too_large_there_is_refused_instead_of_repeated()
    {
        await using var node = await SlowRefusingNode.StartAsync();
        using var there = new UplinkClient(new UplinkOptions { Url = new Uri(node.Urls.First()) });

        var report = there.ReportAsync("token", WorkerReport.Complete, SlowRefusingNode.LargeText, default);

        (await Should.ThrowAsync<AgentNetException>(report.WaitAsync(Patience))).Code.ShouldBe("payload-too-large");
    }

    [Fact]
    public async Task A_task_that_was_cancelled_there_is_no_longer_wanted()
    {
        using var there = Connect(_ => (409, Lost));
        var reports = new UplinkReports(there, "token");
        reports.Progress(0.5, "half");

        (await reports.SendAsync(default).WaitAsync(Patience)).ShouldBeFalse();
    }

    private static UplinkClient Connect(Func<string, (int Status, string Body)> answer, string? key = null) =>
        new(new UplinkOptions { Url = new Uri("http://headquarters.test"), Key = key }, new Node(answer));

    /// <summary>Answers requests, which it gets as the last part of their path and their body.</summary>
    private sealed class Node(Func<string, (int Status, string Body)> answer) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (status, body) = answer($"{request.RequestUri!.Segments[^1]} {await request.Content!.ReadAsStringAsync(cancellationToken)}");
            return new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body, Encoding.UTF8, "application/json") };
        }
    }
}
