// A Blazor Server chat of which only this file knows AkkaAgentNet. See docs/start/existing-agent.md.
using System.Security.Claims;
using AgentNet;
using BlazorChat;
using Microsoft.Extensions.AI;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRazorComponents().AddInteractiveServerComponents();
builder.Services.AddAuthorization().AddAuthentication().AddCookie(cookie => cookie.LoginPath = "/as/ada");

var model = builder.Configuration.GetValue<Uri>("Model") is { } endpoint
    ? new OpenAI.Chat.ChatClient("llama3.2", new System.ClientModel.ApiKeyCredential("none"), new() { Endpoint = endpoint }).AsIChatClient()
    : new DemoModel();
builder.Services.AddScoped<Basket>();
builder.Services.AddChatClient(model).UseFunctionInvocation();

// Start with --Durable=false to compare.
if (builder.Configuration.GetValue("Durable", true))
{
    builder.AddAgentNet(defaults: "0.5", net => net.MakeChatClientDurable("shop", tools: services =>
        [AIFunctionFactory.Create(services.GetRequiredService<Basket>().AddAsync, "add")]));
}

var app = builder.Build();
app.UseAntiforgery();
app.MapStaticAssets();
app.MapRazorComponents<App>().AddInteractiveServerRenderMode().RequireAuthorization();

// A demo login without passwords.
app.MapGet("/as/{user:regex(^[a-z0-9]+$)}", async (string user, HttpContext http) =>
{
    await Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user)], "demo"))).ExecuteAsync(http);
    return Results.Redirect("/");
});
app.Run();
