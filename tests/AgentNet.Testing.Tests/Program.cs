using AgentNet;
using AgentNet.Testing.Tests;

var builder = WebApplication.CreateBuilder(args);
builder.UseTestDefaults().AddAgentNet(net => net.AddAgent<Shop>());

var app = builder.Build();
app.MapAgentNet();
app.Run();
