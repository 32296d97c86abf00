using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Gateway.Access;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>A chat whose agent comes from settings, and keeps notes.</summary>
public sealed class NoteApplication : NodeFixture
{
    /// <summary>The instructions and texts of the last request to the model for each message.</summary>
    internal ConcurrentDictionary<string, string[]> Requests { get; } = [];

    internal ChatPage Open() => new(Url, "/chat", $"user-{Guid.NewGuid():N}", ChatPage.NewKey());

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder);
        if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
        builder.Configuration["Agents:support:Instructions"] = "You help customers.";
        builder.Configuration["Agents:support:Model"] = "calling";
        builder.Configuration["Agents:support:Memory"] = "person";
        builder.UseProfile();
        ProfileTenant.AddTo(builder.Services);
        HeaderSignIn.AddTo(builder.Services);
        builder.Services.AddKeyedSingleton<IChatClient>("calling", new TestModel(Respond));
        builder.AddAgentNet(net => net.AddConfiguredAgents());

        var app = builder.Build();
        app.MapAgentChat("/chat", "support");
        return app;
    }

    /// <summary>Makes the call that a message such as <c>file_memory_ls {}</c> names, and answers with its result.</summary>
    private AIContent Respond(List<ChatMessage> messages, ChatOptions? options)
    {
        Requests[messages[^1].Text] = [$"{options?.Instructions}", .. messages.Select(message => message.Text)];
        return messages[^1].Contents is [FunctionResultContent result] ? new TextContent($"{result.Result}")
            : messages[^1].Text.Split(' ', 2) is [var tool, ['{', ..] arguments]
                ? new FunctionCallContent(ChatPage.NewKey(), tool, JsonSerializer.Deserialize<Dictionary<string, object?>>(arguments))
                : new TextContent("Fine.");
    }
}
