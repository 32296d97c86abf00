using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Layout;
using AgentNet.Dashboard.Network;
using AgentNet.Dashboard.People;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using MudBlazor.Services;

namespace AgentNet.Dashboard.Tests;

[Trait("Suite", "Smoke")]
public sealed class InboxPageTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task A_typed_question_is_a_form_that_keeps_its_values_until_they_fit()
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var question = new TaskRequest { Id = "refund", Capability = Question.Capability, Input = Payload.FromObject(new Question("How much?")) };
        question.AnswerSchema = PayloadSchema.Of(typeof(Refund)).Text;
        await tasks.SubmitAsync(question);
        await using var browser = await SignInAsync();
        var page = browser.Render<InboxPage>();
        await Wait.UntilAsync(() => page.FindAll("form.form label").Count, count => count == 2);

        await FillInAsync("amount", "900");
        await FillInAsync("note", "Too late");
        await page.InvokeAsync(() => page.Find("form").SubmitAsync());
        browser.Services.GetRequiredService<ISnackbar>().ShownSnackbars.ShouldHaveSingleItem().Message!.ShouldContain("/amount");

        await FillInAsync("amount", "80");
        await page.InvokeAsync(() => page.Find("form").SubmitAsync());
        (await tasks.ReadAsync<Answer>((await tasks.GetAsync("refund")).Result))!.Text.ShouldBe("""{"amount":80,"note":"Too late"}""");

        Task FillInAsync(string name, string text) => page.InvokeAsync(() => page.Find($"input[name={name}]").ChangeAsync(text));
    }

    [Fact]
    public async Task An_approval_shows_the_editable_arguments_and_sends_those_that_change()
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var schema = JsonElement.Parse("""{"type":"object","properties":{"amount":{"type":"integer"},"note":{"type":"string"},"rush":{"type":"boolean"}}}""");
        var edit = new ApprovalEdit(JsonElement.Parse("""{"order":17,"amount":500,"note":"Sorry","rush":true}"""), schema);
        var input = Payload.FromObject(new { text = "Pay?", choices = (string[])["yes", "no"], edit });
        input.ContentType = "application/vnd.agentnet.approval+json";
        await tasks.SubmitAsync(new TaskRequest { Id = "edit", Capability = "ask-person", Input = input });
        await using var browser = await SignInAsync();
        var page = browser.Render<InboxPage>();
        await Wait.UntilAsync(() => page.FindAll("input[name=amount][value='500']").Count, count => count == 1);

        foreach (var (name, text) in new[] { ("amount", "50"), ("note", ""), ("answer-reason", "Used") })
            await page.InvokeAsync(() => page.Find($"input[name={name}]").ChangeAsync(text));
        await page.InvokeAsync(() => page.Find(".question button").ClickAsync());

        var answer = (await tasks.ReadAsync<Answer>((await tasks.WaitAsync("edit")).Result))!;
        $"{answer.Text} {answer.Arguments} {answer.Reason}".ShouldBe("""yes {"amount":50,"note":""} Used""");
    }

    [Fact]
    public async Task Many_questions_are_shown_in_pages()
    {
        var (tasks, input) = (node.Services.GetRequiredService<TaskClient>(), Payload.FromObject(new Question("Go?")));
        await tasks.SubmitAsync(
            [.. Enumerable.Range(0, 60).Select(_ => new TaskRequest { Capability = Question.Capability, Input = input, BatchId = "many" })]);
        await using var browser = await SignInAsync();
        var page = browser.Render<InboxPage>();
        await Wait.UntilAsync(() => page.FindAll(".question").Count, count => count == 50);

        browser.Services.GetRequiredService<NavigationManager>().NavigateTo(page.Find(".pages a").GetAttribute("href")!);

        await Wait.UntilAsync(() => page.FindAll(".question").Count, count => count == 10);
        await tasks.CancelAsync(new CancelTasks { BatchId = "many" });
    }

    private async Task<BunitContext> SignInAsync()
    {
        var browser = new BunitContext { JSInterop = { Mode = JSRuntimeMode.Loose } };
        browser.AddAuthorization().SetAuthorized("Ada").SetRoles("full");
        browser.Services
            .AddSingleton(new NetworkMonitor(null!, null!, null!, null!, null!, null!, null!, null!))
            .AddSingleton(new Browser(browser.JSInterop.JSRuntime))
            .AddSingleton(new DashboardOptions())
            .AddSingleton(node.Services.GetRequiredService<InboxClient>())
            .AddScoped(services => ActivatorUtilities.CreateInstance<Operator>(
                node.Services,
                services.GetRequiredService<AuthenticationStateProvider>(),
                services.GetRequiredService<ISnackbar>(),
                services.GetRequiredService<IDialogService>(),
                services.GetRequiredService<DashboardOptions>()))
            .AddMudServices();
        await browser.Services.GetRequiredService<Operator>().InitializeAsync();
        return browser;
    }

    private sealed record Refund([Range(1, 500)] decimal Amount, string? Note = null);
}
