using AgentNet.Agents;
using AgentNet.Gateway.Access;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>An application with its own login, and chats with several agents and options. It does not call MapAgentNet.</summary>
public sealed class ChatApplication : NodeFixture
{
    internal DeskModel Model => field ??= new DeskModel(DataFolder);

    internal LogLines Log { get; } = new();

    /// <summary>Opens a new thread of a new person.</summary>
    internal ChatPage Open(string prefix = "/chat") => new(Url, prefix, $"user-{Guid.NewGuid():N}", $"thread-{Guid.NewGuid():N}");

    /// <summary>Lets the answer to "hold KEY" go on.</summary>
    public void Release(string key) => File.WriteAllText(Path.Combine(DataFolder, key), "");

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder);
        if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
        builder.Configuration["Gateway:ReplaceByHistory"] = "true";
        builder.UseProfile();
        builder.Logging.AddProvider(Log);
        ProfileTenant.AddTo(builder.Services);
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net =>
        {
            Model.AddTo(net);
            net.AddAgent(Model.CreateAgent("steered"), options => options.OnNewMessage = NewMessageBehavior.Steer);
            net.AddAgent("team", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("support")).AsAIAgent());
            net.AddAgent("outer", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("team")).AsAIAgent());
            net.AddAgent("wrapped", services => Wrap(services.GetRequiredKeyedService<AIAgent>("support")));
            net.AddAgent("notifier", "notify", (string thread, TaskContext task) =>
                task.CallAsync<string>("support", "INTERNAL: confide it", new TaskCallOptions { Agent = $"support@{thread}" }));
            net.AddAgent("follower", "follow-up", async (string thread, TaskContext task) =>
            {
                var threads = Services.GetRequiredService<ThreadClient>();
                await threads.PostAsync($"support@{thread}", "received", "We have it.", "Your claim");
                await task.WaitForAsync("settled", thread);
                return await threads.PostAsync($"support@{thread}", "settled", "It is settled.") ?? "deleted";
            });
            net.AddAgent("clerk", "confirm", async (string text, TaskContext task) => await task.ApproveAsync(Addressee.Person, text) ? "Done." : "Not done.");
        });

        var app = builder.Build();
        app.MapAgentChat("/chat", "support").RequireAuthorization();
        app.MapAgentChat("/open", "support");
        app.MapGet("/open/component/{name}", (string name) => $"The application's {name}");
        app.MapAgentChat("/steered", "steered");
        app.MapAgentChat("/team", "team");
        app.MapAgentChat("/outer", "outer");
        app.MapAgentChat("/wrapped", "wrapped");
        app.MapAgentChat("/misspelt", "suport");
        app.MapGroup("/shops/{shop}").MapAgentChat("/clerk", "confirm");
        app.MapAgentChat("/budget", "support", chat => chat.Budget = new BudgetLimits { Tokens = 50_000 });
        app.MapAgentChat("/quiet", "support", chat =>
        {
            chat.ShowReasoning = false;
            chat.ShowToolCalls = false;
            chat.MaxTextLength = 100;
            chat.MaxRequestSize = 2000;
        });
        app.MapAgentChat("/small", "support", chat =>
        {
            chat.MaxRequestSize = 50_000;
            chat.MaxHistorySize = 500_000;
        });
        return app;
    }

    /// <summary>Returns an agent that runs another one without a session, so its transcript has none of the other's calls.</summary>
    private AIAgent Wrap(AIAgent inner) => Model.AsAIAgent().AsBuilder().Use(
        async (messages, _, _, _, stop) => new AgentResponse(
            new ChatMessage(ChatRole.Assistant, (await inner.RunAsync(messages.Last().Text, cancellationToken: stop)).Text)),
        null).Build();
}

[CollectionDefinition(nameof(ChatApplication))]
public sealed class ChatApplicationCollection : ICollectionFixture<ChatApplication>;
