using System.Net;
using AgentNet.People;
using AgentNet.Testing;
using Microsoft.Extensions.AI;

namespace SupportDesk.Tests;

public sealed class DeskTests : IAsyncLifetime
{
    private const string Ada = "c1", Bob = "c2", Sam = "s1";

    private readonly DeskFactory _desk = new();

    private string LastToolResult => $"{Assert.IsType<FunctionResultContent>(_desk.Network.Model.Requests[^1][^1].Contents[0]).Result}";

    [Fact]
    public async Task A_refund_waits_for_the_staff()
    {
        var (ada, sam) = (await _desk.SignInAsync(Ada), await _desk.SignInAsync(Sam));
        var answer = await AskForRefundAsync(Ada, orderId: 1);
        Assert.DoesNotContain("Refunded.", await ada.GetStringAsync("/"));

        await sam.AnswerAsync("yes");

        await answer.ResultAsync();
        Assert.Contains("Refunded.", await ada.GetStringAsync("/"));
    }

    [Theory]
    [InlineData("yes", false)]
    [InlineData("no", true)]
    public async Task Only_a_declined_refund_is_asked_for_again(string decision, bool isAskedAgain)
    {
        var sam = await _desk.SignInAsync(Sam);
        await AskForRefundAsync(Ada, orderId: 1);
        await sam.AnswerAsync(decision);

        await AskForRefundAsync(Ada, orderId: 1);

        Assert.Equal(isAskedAgain, (await sam.GetStringAsync("/inbox/questions")).Contains("Refund order 1"));
    }

    [Fact]
    public async Task Two_approved_requests_are_one_refund()
    {
        _desk.Network.Model.CallTool("refund", new { orderId = 1, reason = "It is late." });
        using (CurrentPerson.Use(Ada)) await _desk.Network.SubmitAsync<string>("support", "Refund it.", task => task.Agent = "support@main");
        var second = await AskForRefundAsync(Ada, orderId: 1);
        _desk.Network.Model.Reply("Sorry.");

        await _desk.Network.AnswerAsync("yes");
        await _desk.Network.AnswerAsync("yes");

        await second.ResultAsync();
        Assert.EndsWith("refunded already.", LastToolResult);
    }

    [Fact]
    public async Task A_customer_cannot_refund_the_order_of_another()
    {
        await (await AskForRefundAsync(Bob, orderId: 1)).ResultAsync();

        Assert.StartsWith("You have no order 1", LastToolResult);
    }

    [Fact]
    public async Task The_staff_page_refuses_customers_and_forged_forms()
    {
        var (ada, sam) = (await _desk.SignInAsync(Ada), await _desk.SignInAsync(Sam));

        Assert.Equal("/login", (await ada.GetAsync("/staff")).RequestMessage!.RequestUri!.AbsolutePath);
        Assert.Equal(HttpStatusCode.Forbidden, (await ada.GetAsync("/inbox/questions")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await sam.PostAsync("/staff?handler=Ship&id=1", null)).StatusCode);
    }

    [Theory]
    [InlineData(13, "On its way as parcel P-0003.")]
    [InlineData(15, "Sorry, it is late.")]
    public async Task An_order_waits_two_weeks_for_its_parcel(int days, string note)
    {
        await (await _desk.SignInAsync(Ada)).SubmitAsync("/", ("item", "Reading chair"));

        // Cookies follow the test's clock too, so both sign in afterwards.
        await _desk.Network.AdvanceAsync(TimeSpan.FromDays(days));
        await (await _desk.SignInAsync(Sam)).SubmitAsync("/staff");
        await _desk.Network.AdvanceAsync(TimeSpan.Zero);

        Assert.Contains(note, await (await _desk.SignInAsync(Ada)).GetStringAsync("/"));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _desk.DisposeAsync();

    private async Task<TestTask<string>> AskForRefundAsync(string customer, int orderId)
    {
        _desk.Network.Model.CallTool("refund", new { orderId, reason = "It is broken." }).Reply("Anything else?");
        using var person = CurrentPerson.Use(customer);
        return await _desk.Network.SubmitAsync<string>("support", "I want my money back.", task => task.Agent = "support@main");
    }
}
