// The agents of docs/agents/agents.md. A test compares the code on that page with these files.
using AgentNet;
using Bookshop;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton<Catalog>().AddSingleton<Payments>();
builder.AddAgentNet(defaults: "0.4", net => net.AddAgent<Librarian>().AddAgent<Seller>());

var app = builder.Build();
app.MapAgentNet();
app.Run();
