using System.Runtime.CompilerServices;
using System.Security.Claims;
using AgentNet;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace BrowserTests.Adoption.Applications;

/// <summary>An endpoint that yields, with one agent for all users, whose tool checks a scope with a policy.</summary>
internal sealed class ScopedApi : Application
{
    protected override void Port(AgentNetBuilder net) => net.MakeDurable("api").CarryClaims("scope");

    protected override Task AddAsync(WebApplicationBuilder builder, Uri backend)
    {
        builder.Services.AddAuthorizationBuilder().AddPolicy("write", policy => policy.RequireClaim("scope", "basket.write"));
        builder.Services.AddSingleton<Basket>().AddKeyedSingleton<AIAgent>("api", (services, _) => services.GetRequiredService<IChatClient>().AsAIAgent(
            "Fill the basket.", tools: [AIFunctionFactory.Create(services.GetRequiredService<Basket>().AddAsync, "add")]));
        return Task.CompletedTask;
    }

    protected override void Map(WebApplication app) => app.MapGet("/ask", AskAsync).RequireAuthorization();

    private static async IAsyncEnumerable<string> AskAsync(
        string text, [FromKeyedServices("api")] AIAgent agent, [EnumeratorCancellation] CancellationToken stop)
    {
        yield return "Thinking. ";
        await foreach (var update in agent.RunStreamingAsync(text, cancellationToken: stop))
            yield return update.Text + string.Concat(update.Contents.OfType<FunctionCallContent>().Select(call => $"({call.Name}) "));
    }

    private sealed class Basket(IHttpContextAccessor accessor, IAuthorizationService policies, IConfiguration configuration)
    {
        public async Task<string> AddAsync(string item)
        {
            if (accessor.HttpContext?.User is not { } user || !(await policies.AuthorizeAsync(user, "write")).Succeeded) return "denied";

            await File.AppendAllLinesAsync(Path.Combine(configuration["Baskets"]!, user.FindFirstValue(ClaimTypes.NameIdentifier)!), [item]);
            return $"{item} is in the basket";
        }
    }
}
