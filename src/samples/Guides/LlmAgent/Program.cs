using AgentNet;
using Microsoft.Extensions.AI;

IChatClient model = new StandInModel();

var track = AIFunctionFactory.Create(
    (int order) => $"Order {order} arrives on Friday.", "track", "Tells when an order arrives.");
var clerk = model.AsAIAgent(name: "clerk", instructions: "You help the customers of a shop.", tools: [track]);

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent(clerk));

var app = builder.Build();
app.MapAgentNet();
app.Run();
