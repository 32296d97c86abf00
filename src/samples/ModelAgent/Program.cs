using System.ClientModel;
using AgentNet;
using Microsoft.Extensions.AI;
using OpenAI;

// Uses Ollama, or any other server with OpenAI's protocol.
var builder = WebApplication.CreateBuilder(args);
var endpoint = new Uri(builder.Configuration["Endpoint"] ?? "http://localhost:11434/v1");
var model = new OpenAIClient(new ApiKeyCredential(builder.Configuration["Key"] ?? "none"), new OpenAIClientOptions { Endpoint = endpoint })
    .GetChatClient(builder.Configuration["Model"] ?? "llama3.2")
    .AsIChatClient();

builder.AddAgentNet(defaults: "0.5", net => net
    .AddAgent<Library>()
    .AddAgent(model.AsAIAgent(name: "writer", instructions: "You write release notes. Look up what has changed."), tools: "changes"));
var app = builder.Build();
app.MapAgentNet();
app.Run();

[Agent("library")]
class Library
{
    [Capability("changes", Description = "Lists what has changed in a version.")]
    public string[] ChangesOf(string version) => [$"{version} starts twice as fast.", "Agents can think."];
}
