using System.ClientModel;
using System.Security.Claims;
using AgentNet;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace BrowserTests.Adoption.Applications;

/// <summary>An application with a login and an agent, which runs as a process of its own. Only <see cref="Port"/> uses the product.</summary>
internal abstract class Application
{
    public const string Command = "application";

    public static Task RunAsync(string name, string[] settings)
    {
        Application[] all = [new Shop(), new ScopedApi(), new McpTeam()];
        return all.Single(one => one.GetType().Name == name).RunAsync(WebApplication.CreateBuilder(settings));
    }

    protected abstract Task AddAsync(WebApplicationBuilder builder, Uri backend);

    protected abstract void Map(WebApplication app);

    protected abstract void Port(AgentNetBuilder net);

    private static IResult SignIn(string user)
    {
        var ticket = new AuthenticationProperties();
        ticket.StoreTokens([new AuthenticationToken { Name = "access_token", Value = user }]);
        Claim[] claims = [new(ClaimTypes.NameIdentifier, user), new("scope", user == "eve" ? "basket.read" : "basket.write")];
        return Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity(claims, "demo")), ticket);
    }

    private async Task RunAsync(WebApplicationBuilder builder)
    {
        var model = new OpenAI.Chat.ChatClient("small", new ApiKeyCredential("none"), new() { Endpoint = new(builder.Configuration["Model"]!) });
        builder.Services.AddChatClient(model.AsIChatClient());
        builder.Services.AddHttpContextAccessor().AddAuthorization().AddAuthentication(BearerTokenDefaults.AuthenticationScheme).AddBearerToken();
        await AddAsync(builder, new Uri(builder.Configuration["Backend"]!));
        if (builder.Configuration.GetValue("Durable", true)) builder.AddAgentNet(defaults: "0.5", Port);

        var app = builder.Build();
        app.MapGet("/as/{user}", SignIn);
        Map(app);
        await app.RunAsync();
    }
}
