using System.Security.Claims;
using AgentNet;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.AI;

IChatClient model = new StandInModel();

// The model fills in the order. The user comes from the sign-in, so no prompt can change it.
var track = AIFunctionFactory.Create(
    (int order, TaskContext context) => $"Order {order} of {context.Person} arrives on Friday.", "track");

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAuthentication().AddCookie();
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent(model.AsAIAgent(name: "support", tools: [track])));

var app = builder.Build();
app.MapAgentChat("/chat", "support").RequireAuthorization();
app.MapAgentNet();   // for the command agentnet

// A demo login without passwords. Use your application's own login instead.
app.MapGet("/as/{user}", async (string user, HttpContext http) =>
{
    await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user)], "demo")));
    return Results.Content("""
        <!doctype html>
        <script type="module" src="/chat/component/agent-chat.js"></script>
        <agent-chat></agent-chat>
        """, "text/html");
});
app.Run();
