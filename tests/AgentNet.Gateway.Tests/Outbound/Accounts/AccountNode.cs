using AgentNet.Agents;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Accounts;

/// <summary>A node whose connection "tickets" has only the address of a <see cref="StandInProvider"/>'s MCP server, and a client.</summary>
public sealed class AccountNode : IAsyncLifetime
{
    public const string Link = $"{TicketService.Shop}/accounts/tickets/connect";

    private readonly TemporaryFolder _folder = new();
    private WebApplication? _app;

    internal StandInProvider Provider { get; private set; } = null!;

    internal LogLines Log { get; } = new();

    public async Task InitializeAsync()
    {
        Provider = await StandInProvider.StartAsync();
        await RestartAsync();
    }

    public async Task DisposeAsync()
    {
        await StopAsync();
        await Provider.DisposeAsync();
        _folder.Dispose();
    }

    internal T Get<T>()
        where T : notnull => _app!.Services.GetRequiredService<T>();

    internal async Task RestartAsync()
    {
        await StopAsync();
        var builder = TestHost.CreateWebBuilder(
            _folder.Path,
            ("AgentNet:Defaults", TestDefaults.Newest), ("AgentNet:Seal:Keys:0", Convert.ToBase64String(new byte[32])),
            ("Connections:tickets:Url", $"{Provider.Url}/mcp"), ("Connections:tickets:As", "person"), ("Connections:tickets:ListAs", "admin"),
            ("Connections:tickets:ClientId", "shop"), ("Connections:tickets:ClientSecret", StandInProvider.Secret),
            ("Connections:tickets:RedirectUrl", $"{TicketService.Shop}/accounts/tickets/callback"));
        builder.Logging.AddProvider(Log);
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net => net.AddAgent("booker", "book", BookAsync));
        _app = builder.Build();
        _app.UseAuthentication();
        _app.MapAgentAccounts("/accounts");
        await _app.StartNodeAsync();
        await _app.UntilReadyAsync();
    }

    /// <summary>Connects the account that lists the tools, and waits for them.</summary>
    internal async Task OfferToolsAsync()
    {
        await ConnectAsync("admin");
        await Get<AgentClient>().WaitForCapabilityAsync("tickets.mine", TimeSpan.FromMinutes(1), default);
    }

    internal async Task<(ChatResult Page, string? Next)> OpenAsync(string person, string address) => await ShopNetwork.OpenAsync(_app!, person, address);

    internal async Task ConnectAsync(string person)
    {
        var opened = await OpenAsync(person, Link);
        var consented = await OpenAsync(person, opened.Next.ShouldNotBeNull(Log.Text));
        (await OpenAsync(person, consented.Next!)).Page.Body.ShouldContain("account is connected");
    }

    internal async Task<string> SubmitAsync(string person, string capability, object? input = null)
    {
        using var scope = CurrentPerson.Use(person);
        var request = new TaskRequest { Capability = capability, Input = Payload.FromObject(input ?? new { }) };
        return (await Get<TaskClient>().SubmitAsync(request)).Id;
    }

    /// <summary>Returns the result, or the code of the failure.</summary>
    internal async Task<string> ResultOfAsync(string person, string id)
    {
        using var scope = CurrentPerson.Use(person);
        var ended = await Get<TaskClient>().WaitAsync(id).WaitAsync(TimeSpan.FromMinutes(1));
        return ended.State == TaskState.Completed ? (await Get<TaskClient>().ReadAsync<string>(ended.Result))! : ended.Problem.Code;
    }

    internal async Task<string> CallAsync(string person, string capability) => await ResultOfAsync(person, await SubmitAsync(person, capability));

    internal async Task<OpenQuestion> WaitForQuestionAsync(string person)
    {
        using var scope = CurrentPerson.Use(person);
        return (await Wait.UntilAsync(() => Get<InboxClient>().GetAsync(), questions => questions.Count == 1))[0];
    }

    /// <summary>Books something whose undo needs the person's account, and then waits for an answer.</summary>
    private static async Task<string> BookAsync(string undo, TaskContext context)
    {
        await context.Steps.OnceAsync(
            "book", () => Task.FromResult("booked"), undo: _ => undo == "token" ? context.GetTokenAsync("tickets") : context.CallAsync<string>(undo, new { }));
        return (await context.AskPersonAsync(Addressee.Person, "Anything else?", "yes", "no")).Text;
    }

    private async Task StopAsync()
    {
        if (_app is null) return;

        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}
