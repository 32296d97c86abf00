using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Gateway.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests;

/// <summary>What an application sets up for its own endpoints applies to those, and not to the API.</summary>
public sealed class ApplicationSettingsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_JSON_settings_of_the_application_are_not_prepared_for_the_types_of_the_API()
    {
        var prepared = new ConcurrentBag<Type>();
        await using var app = Build(services => services.ConfigureHttpJsonOptions(json =>
            json.SerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { info => prepared.Add(info.Type) } }));
        app.MapGet("/own", () => new Version(1, 0));

        await app.StartAsync();
        await app.StopAsync();

        prepared.ShouldContain(typeof(Version));
        prepared.ShouldNotContain(typeof(TaskResource));
    }

    [Fact]
    public async Task The_rate_limits_of_the_application_apply_to_its_endpoints()
    {
        await using var app = Build(services => services.AddRateLimiter(limits => limits.AddFixedWindowLimiter("once", once => (once.PermitLimit, once.Window) = (1, TimeSpan.FromHours(1)))));
        app.MapGet("/own", () => "").RequireRateLimiting("once");
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        (await http.GetAsync("/own")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await http.GetAsync("/own")).StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        await app.StopAsync();
    }

    private WebApplication Build(Action<IServiceCollection> configure)
    {
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None", "--AgentNet:DataFolder", _folder.Path]);
        configure(builder.UseTestDefaults().AddAgentNet().Services);
        return builder.Build().MapAgentNet();
    }
}
