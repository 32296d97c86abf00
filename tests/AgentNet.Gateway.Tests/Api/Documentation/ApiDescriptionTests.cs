using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Documentation;

public sealed class ApiDescriptionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("false", "http://shop.example.com")]
    [InlineData("true", "https://shop.example.com")]
    public async Task Behind_a_proxy_the_address_of_the_server_is_encrypted(string behindProxy, string address)
    {
        await using var app = await GatewayNode.StartAsync(_folder.Path, _ => { }, ("Gateway:BehindProxy", behindProxy), ("Gateway:ApiKeys:0", "full-key"));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()), DefaultRequestHeaders = { Host = "shop.example.com" } };

        var document = JsonNode.Parse(await http.GetStringAsync("/openapi/v1.json"))!;

        $"{document["servers"]![0]!["url"]}".ShouldBe(address);
    }

    [Theory]
    [InlineData(false, "v1")]
    [InlineData(true, "agentnet")]
    public async Task The_routes_of_the_application_are_published_only_by_the_application(bool mapsOwnDocuments, string ours)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration["AgentNet:DataFolder"] = _folder.Path;
        builder.Services.AddOpenApi().AddOpenApi("staff");
        builder.AddAgentNet();
        await using var app = builder.Build();
        app.MapAgentNet();
        app.MapPost("/v1/staff/refund", (int order) => order);
        if (mapsOwnDocuments) app.MapOpenApi();
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        var document = await http.GetStringAsync($"/openapi/{ours}.json");

        $"{JsonNode.Parse(document)!["openapi"]}".ShouldStartWith("3.1.");
        document.ShouldContain("/v1/tasks");
        document.ShouldNotContain("/staff/refund");
        if (mapsOwnDocuments) (await http.GetStringAsync("/openapi/v1.json")).ShouldSatisfyAllConditions(own => own.ShouldContain("/staff/refund"), own => own.ShouldNotContain("/v1/tasks"));
        else (await http.GetAsync("/openapi/staff.json")).StatusCode.ShouldBe(HttpStatusCode.NotFound);
        await app.StopAsync();
    }
}
