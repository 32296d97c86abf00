using System.Runtime.CompilerServices;
using System.Security.Claims;
using AgentNet;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.AI;
using Support;

namespace KubernetesTests;

/// <summary>The program in the pods of <see cref="ProgramStory"/>: a chat behind a login, and orders that wait for a signal.</summary>
internal static class Shop
{
    public const string LastWord = "Goodbye.";

    public static async Task<int> RunAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        builder.Services.AddAuthentication().AddCookie();
        builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToAgentNet();
        builder.AddAgentNet(TestDefaults.Newest, net => net
            .AddAgent("support", _ => new SlowModel().AsAIAgent())
            .AddAgent("greeter", "greet", (Visitor visitor) => $"Hello, {visitor.Name}!")
            .AddAgent("clerk", "version", () => builder.Configuration["AgentNet:Version"])
            .AddAgent("shop", "order", OrderAsync));

        var app = builder.Build();
        app.MapAgentChat("/chat", "support").RequireAuthorization();
        app.MapGet("/login", http => http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, "ada")], "demo"))));
        app.MapAgentNet();
        await app.RunAsync();
        return Environment.ExitCode;
    }

    private static async Task<string> OrderAsync(string id, TaskContext context)
    {
        await context.Steps.OnceAsync("pay", () => Task.Delay(TimeSpan.FromSeconds(1)));
        if (id == "waiting") await context.WaitForAsync("delivered", id);
        await context.Steps.OnceAsync("ship", () => Task.Delay(TimeSpan.FromSeconds(1)));
        return "shipped";
    }

    private sealed record Visitor(string Name);

    private sealed class SlowModel : IChatClient
    {
        public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
            GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

        public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            foreach (var word in $"This answer takes several seconds. {LastWord}".Split(' '))
            {
                await Task.Delay(TimeSpan.FromSeconds(1.5), cancellationToken);
                yield return new ChatResponseUpdate(ChatRole.Assistant, $"{word} ");
            }
        }

        public object? GetService(Type serviceType, object? serviceKey) => null;

        public void Dispose()
        {
        }
    }
}
