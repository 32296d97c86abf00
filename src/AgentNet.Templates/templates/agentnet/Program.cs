using AgentNet;
using AgentNet.Dashboard;

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net
    .AddAgent<Greeter>()
    .AddAgent<Shop>()
    .AddAgent<Mailer>()
    .AddConfiguredAgents()); // The agents in appsettings.json, which use a language model.

var app = builder.Build();
app.MapAgentNet();
app.MapAgentNetDashboard();
app.Run();
