using System.ComponentModel.DataAnnotations;
using System.Security.Claims;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>An application with chats and inboxes. Its login takes a user such as "acme/sam/staff": the tenant, the id, and roles.</summary>
public sealed class InboxApplication : NodeFixture
{
    internal DeskModel Model => field ??= new DeskModel(DataFolder);

    internal ChatPage Open(string prefix, string? user) => new(Url, prefix, user, $"thread-{Guid.NewGuid():N}");

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder, ("Gateway:UserTenantClaim", "org"), ("AgentNet:Defaults", TestDefaults.Newest));
        builder.AddAgentNet(net =>
        {
            Model.AddTo(net);
            net.AddAgent(Model.CreateAgent("discreet"));
            net.AddAgent("team", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("support")).AsAIAgent());
            net.AddAgent("buyer", services => Model.AsAIAgent(tools:
            [
                AIFunctionFactory.Create(([MinLength(3)] string order) => $"{order} amended", "amend")
                    .ApprovedBy(Addressee.Role("staff"), "Amend?", editable: "order"),
                AIFunctionFactory.Create((string order) => $"{order} booked", "book").ApprovedBy(Addressee.Role("staff").Within(TimeSpan.FromMilliseconds(1))),
                AIFunctionFactory.Create((string order, TaskContext task) => task.GetThreadAsync(), "find"),
            ]));
            net.AddAgent("buyers", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("buyer")).AsAIAgent());
            net.AddAgent("hasty", "hurry", async (string text, TaskContext task) =>
                $"{await task.AskPersonAsync<int>(Addressee.Role("staff"), text, atMost: TimeSpan.FromSeconds(3))}");
            net.AddAgent("locator", "locate", async (TaskContext task) => await task.GetThreadAsync() ?? "none");
        });

        var app = builder.Build();
        app.Use((http, next) =>
        {
            if ($"{http.Request.Headers["X-User"]}".Split('/') is not [var tenant, var id, .. var roles]) return next(http);

            Claim[] claims = [new("org", tenant), new("sub", id), .. roles.Select(role => new Claim(ClaimTypes.Role, role))];
            http.User = new ClaimsPrincipal(new ClaimsIdentity(claims, "test"));
            return next(http);
        });
        foreach (var agent in (string[])["support", "team", "buyer", "buyers", "hasty"]) app.MapAgentChat($"/{agent}", agent);
        app.MapAgentInbox("/inbox", inbox => inbox.FindName = (person, _) => Task.FromResult<string?>(person.ToUpperInvariant()));
        app.MapAgentInbox("/private", inbox =>
        {
            inbox.MaxExchanges = 0;
            inbox.ShowArguments = true;
        });
        app.MapAgentChat("/discreet", "discreet", chat => chat.ShowToolCalls = false);
        return app;
    }
}
