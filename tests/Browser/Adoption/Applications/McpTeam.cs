using System.Runtime.CompilerServices;
using AgentNet;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Hosting;
using Microsoft.Agents.AI.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using ModelContextProtocol.Client;

namespace BrowserTests.Adoption.Applications;

/// <summary>A handoff team from AddAIAgent, with the tools of an MCP server.</summary>
internal sealed class McpTeam : Application
{
    protected override void Port(AgentNetBuilder net) => net.MakeDurable("team").CarryTokens();

    protected override async Task AddAsync(WebApplicationBuilder builder, Uri backend)
    {
        var http = new HttpClient(new TokenHandler(new HttpContextAccessor()) { InnerHandler = new SocketsHttpHandler() });
        var server = await McpClient.CreateAsync(new HttpClientTransport(new() { Endpoint = new Uri(backend, "/mcp") }, http));
        builder.AddAIAgent("triage", "Find out what the customer needs.");
        builder.AddAIAgent("clerk", "Fill the basket.").WithAITools([.. await server.ListToolsAsync()]);
        builder.AddAIAgent("team", (services, name) =>
        {
            var triage = services.GetRequiredKeyedService<AIAgent>("triage");
            var clerk = services.GetRequiredKeyedService<AIAgent>("clerk");
            return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, clerk).Build().AsAIAgent(name: name);
        });
    }

    protected override void Map(WebApplication app) => app.MapGet("/ask", AskAsync).RequireAuthorization();

    private static async IAsyncEnumerable<string> AskAsync(
        string text, [FromKeyedServices("team")] AIAgent team, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var update in team.RunStreamingAsync(text, cancellationToken: stop))
            if (update.Text != "") yield return $"{update.AuthorName}: {update.Text}";
    }
}
