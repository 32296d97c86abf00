using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace BrowserTests.Adoption.Applications;

/// <summary>A SignalR hub with a scoped agent, whose tool calls a backend through a token handler. The hub keeps the session as JSON.</summary>
internal sealed class Shop : Application
{
    protected override void Port(AgentNetBuilder net) => net.MakeDurable("shop").CarryTokens();

    protected override Task AddAsync(WebApplicationBuilder builder, Uri backend)
    {
        builder.Services.AddSignalR();
        builder.Services.AddTransient<TokenHandler>().AddHttpClient<Basket>(http => http.BaseAddress = backend).AddHttpMessageHandler<TokenHandler>();
        builder.Services.AddScoped<AIAgent>(services => services.GetRequiredService<IChatClient>().AsAIAgent(
            "Fill the basket.", tools: [AIFunctionFactory.Create(services.GetRequiredService<Basket>().AddAsync, "add")]));
        return Task.CompletedTask;
    }

    protected override void Map(WebApplication app) => app.MapHub<ChatHub>("/hub").RequireAuthorization();

    private sealed class Basket(HttpClient http)
    {
        public async Task<string> AddAsync(string item)
        {
            using var response = await http.PostAsync($"/basket/{item}", null);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
    }

    private sealed class ChatHub(AIAgent agent) : Hub
    {
        public async IAsyncEnumerable<string> Ask(string text, [EnumeratorCancellation] CancellationToken stop)
        {
            yield return "Thinking. ";
            var session = Context.Items.TryGetValue("session", out var stored)
                ? await agent.DeserializeSessionAsync((JsonElement)stored!, cancellationToken: stop)
                : await agent.CreateSessionAsync(stop);
            await foreach (var update in agent.RunStreamingAsync(text, session, cancellationToken: stop)) yield return update.Text;
            Context.Items["session"] = await agent.SerializeSessionAsync(session, cancellationToken: stop);
        }
    }
}
