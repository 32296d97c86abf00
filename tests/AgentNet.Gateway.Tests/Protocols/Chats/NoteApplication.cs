using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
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
    internal CallingModel Model { get; } = new();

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
        builder.Services.AddKeyedSingleton<IChatClient>("calling", Model);
        builder.AddAgentNet(net => net.AddConfiguredAgents());

        var app = builder.Build();
        app.MapAgentChat("/chat", "support");
        return app;
    }

    /// <summary>Makes the call that a message such as <c>file_memory_ls {}</c> names, and answers with its result.</summary>
    internal sealed class CallingModel : IChatClient
    {
        /// <summary>The instructions and texts of the last request for each message.</summary>
        public ConcurrentDictionary<string, string[]> Requests { get; } = [];

        public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            foreach (var update in (await GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates()) yield return update;
        }

        public Task<ChatResponse> GetResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
        {
            var all = messages.ToList();
            Requests[all[^1].Text] = [$"{options?.Instructions}", .. all.Select(message => message.Text)];
            AIContent answer = all[^1].Contents is [FunctionResultContent result] ? new TextContent($"{result.Result}")
                : all[^1].Text.Split(' ', 2) is [var tool, ['{', ..] arguments]
                    ? new FunctionCallContent(ChatPage.NewKey(), tool, JsonSerializer.Deserialize<Dictionary<string, object?>>(arguments))
                    : new TextContent("Fine.");
            return Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [answer])));
        }

        public object? GetService(Type serviceType, object? serviceKey = null) => null;

        public void Dispose()
        {
        }
    }
}
