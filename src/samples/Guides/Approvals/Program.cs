using System.Security.Claims;
using AgentNet;
using AgentNet.People;
using Microsoft.Agents.AI.Workflows;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.AI;

IChatClient model = new StandInModel();

// Each call of this tool waits until a user with the role "staff" approves.
var refund = AIFunctionFactory.Create((int order) => $"Order {order} is refunded.", "refund")
    .ApprovedBy(Addressee.Role("staff"), "Refund order {order}?");

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAuthentication().AddCookie();
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent("support", _ =>
{
    var triage = model.AsAIAgent(name: "triage", instructions: "Find out what the customer needs.");
    var billing = model.AsAIAgent(name: "billing", description: "Refunds orders.", tools: [refund]);
    return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, billing).Build().AsAIAgent();
}));

var app = builder.Build();
app.MapAgentChat("/chat", "support").RequireAuthorization();
app.MapAgentInbox("/inbox").RequireAuthorization(policy => policy.RequireRole("staff"));
app.MapAgentNet();   // for the command agentnet

// A demo login without passwords. Use your application's own login instead.
app.MapGet("/ada", http => SignInAndShow(http, "ada", "customer", "chat"));
app.MapGet("/sam", http => SignInAndShow(http, "sam", "staff", "inbox"));
app.Run();

static async Task SignInAndShow(HttpContext http, string user, string role, string page)
{
    Claim[] claims = [new(ClaimTypes.NameIdentifier, user), new(ClaimTypes.Role, role)];
    await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity(claims, "demo")));
    http.Response.ContentType = "text/html";
    await http.Response.WriteAsync($"""
        <!doctype html>
        <script type="module" src="/{page}/component/agent-{page}.js"></script>
        <agent-{page}></agent-{page}>
        """);
}
