using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.People;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>The node that all cells share, with a chat for each wiring.</summary>
public sealed class WiringNode : NodeFixture
{
    internal const string Defaults = TestDefaults.Newest;

    /// <summary>The size of the budget and of the cap.</summary>
    internal const int MaxTokens = 1_000_000;

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(
            DataFolder,
            [
                ("AgentNet:Defaults", Defaults),
                ("AgentNet:Tasks:RetryDelay", "00:00:00.02"),
                ("AgentNet:Tasks:Retention", "1h"),
                ("AgentNet:Caps:tokens:For", "person"),
                ("AgentNet:Caps:tokens:Tokens", $"{MaxTokens}"),
                ("AgentNet:Caps:tokens:Per", "month"),
                .. Wiring.All.Select((one, index) => ($"AgentNet:Caps:tokens:Only:{index}", Cell.PersonOf("cap", one))),
            ]);
        if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
        builder.UseProfile();
        ProfileTenant.AddTo(builder.Services);
        HeaderSignIn.AddTo(builder.Services);
        Func<Cast> cast = () => Services.GetRequiredService<Cast>();
        builder.Services.AddSingleton<IChatClient, Model>().AddSingleton<IAccessTokenSource, Tokens>()
            .AddSingleton<Cast>().AddSingleton(cast);

        builder.Services.AddKeyedTransient("durable-agent", (services, _) => services.GetRequiredService<Cast>().Subject);
        builder.Services.AddKeyedChatClient("durable-client", new Model()).UseFunctionInvocation();

        List<string> chats = [.. Wiring.All.Where(wiring => wiring.HasChat).Select(wiring => wiring.Name)];
        builder.AddAgentNet(net =>
        {
            net.AddCallRule("delete_account", (PendingCall _) => CallVerdict.Refuse("Accounts are never deleted."));
            net.AskAfterUntrusted(Addressee.Role("staff"), "refund");
            net.AddAgent<Code>().MakeDurable("durable-agent").MakeChatClientDurable("durable-client", _ => Cast.Tools);
            Add(net, Wiring.All[0], "subject", MemoryScope.Person);
            foreach (var wiring in Wiring.All.Where(wiring => wiring.HasChat))
            {
                if (wiring.IsHosted) Add(net, wiring, wiring.Name, MemoryScope.Conversation);
                else net.AddAgent(wiring.Name, wiring.Name, wiring.Method!(new Code(cast)));
                if (wiring.IsKeyed || !wiring.IsHosted) continue;

                Add(net, wiring, NameWithMemory(wiring), MemoryScope.Person);
                chats.Add(NameWithMemory(wiring));
            }
        });

        var app = builder.Build();
        foreach (var name in chats) app.MapAgentChat($"/{name}", name);
        return app;
    }

    /// <summary>Memory is an option of the added agent around the subject. The keyed subject always has it.</summary>
    internal static string NameWithMemory(Wiring wiring) => wiring.IsKeyed ? wiring.Name : $"{wiring.Name}-with-memory";

    private static void Add(AgentNetBuilder net, Wiring wiring, string name, MemoryScope memory) => net.AddAgent(
        name,
        services => wiring.Create!(services.GetRequiredService<Cast>()),
        options =>
        {
            options.Description = "Helps with orders.";
            options.Tools = wiring.Tools;
            options.Memory = memory;
        });

    private sealed class Tokens : IAccessTokenSource
    {
        public Task<string?> FindTokenAsync(AccessTokenRequest request, CancellationToken cancellationToken) =>
            Task.FromResult<string?>($"token of {request.Person}");
    }
}
