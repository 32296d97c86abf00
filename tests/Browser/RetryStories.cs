using AgentNet.Messages;
using Microsoft.Playwright;

namespace BrowserTests;

/// <summary>What users do with tasks that have failed or are held.</summary>
/// <param name="pictures">The folder for pictures; null for none.</param>
internal sealed class RetryStories(Network network, Visitor visitor, string? pictures)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public (string Name, Func<Task> Story)[] All =>
    [
        ("a retry does not charge again", RetryAsync),
        ("a retry from an earlier step asks first", RetryFromAsync),
        ("all failed tasks of a filter are retried", RetryAllAsync),
        ("a held task goes on with the earlier result", ContinueHeldAsync),
        ("steps show why a function failed", OpenStepsAsync),
    ];

    private async Task OpenStepsAsync()
    {
        const string question = "Where is order 17? <img src=x onerror=alert(1)>";
        await network.Shop.Tasks.RunAsync(new TaskRequest { Id = "help", Capability = "help-desk", Input = Payload.FromObject(question) }).WaitAsync(Patience);
        await visitor.StartAnewAsync();
        await visitor.GoToAsync(new Uri(network.Dashboard, "tasks/help"));
        await visitor.SeeAsync("A tool has failed: find_order.");

        await visitor.ClickAsync("Show details");
        await visitor.SeeAsync("no such column: carrier");
        var steps = visitor.Page.GetByRole(AriaRole.Region, new() { Name = "Steps" });
        await steps.GetByText("model 1").ClickAsync();
        await steps.GetByText(question).WaitForAsync();
        await CheckAsync("steps");
    }

    private async Task RetryAsync()
    {
        await FailAsync("ada");
        await visitor.StartAnewAsync();
        await visitor.GoToAsync(new Uri(network.Dashboard, "tasks/order-ada"));
        await visitor.Page.GetByRole(AriaRole.Group, new() { Name = "List of steps" }).GetByText("reserve").WaitForAsync();
        await CheckAsync("failed");

        await visitor.ClickAsync("Run again");
        await visitor.SeeAsync("does all finished work again");
        await visitor.Page.Locator("button:focus", new() { HasText = "Cancel" }).WaitForAsync();
        await AnswerAsync("Cancel");

        await visitor.ClickAsync("Retry");
        await visitor.SeeAsync("It repeats nothing that was finished.");
        await AnswerAsync("Retry");
        await visitor.SeeAsync("Shipped to ada.");
        RequireCharges("ada", 1);

        await visitor.Page.GetByRole(AriaRole.Link, new() { Name = "order-ada", Exact = true }).ClickAsync();
        await visitor.SeeAsync("Retried as");
    }

    private async Task RetryFromAsync()
    {
        await FailAsync("alan");
        await visitor.GoToAsync(new Uri(network.Dashboard, "tasks/order-alan"));
        await visitor.ClickAsync("Retry");
        await visitor.Page.GetByLabel("Continue from").SelectOptionAsync(new SelectOptionValue { Index = 2 });
        await visitor.SeeAsync("Finished, and will be done again");
        await CheckAsync("retry");
        await AnswerAsync("Retry and repeat finished work");
        await visitor.SeeAsync("Shipped to alan.");
        RequireCharges("alan", 2);
    }

    private async Task RetryAllAsync()
    {
        var customers = Enumerable.Range(1, 12).Select(number => $"customer-{number}").ToList();
        await Task.WhenAll(customers.Select(customer => FailAsync(customer, "shop=south")));
        await visitor.GoToAsync(new Uri(network.Dashboard, "tasks?state=failed&q=shop%3Dsouth"));
        await visitor.ClickAsync("Retry all");
        await AnswerAsync("Retry 12 tasks");
        await visitor.SeeAsync("12 of 12 tasks retried.");
        await CheckAsync("retry-all");
        foreach (var customer in customers)
        {
            var ended = await network.Shop.Tasks.WaitAsync($"order-{customer}.retry-1").WaitAsync(Patience);
            if (ended.State != TaskState.Completed) throw new InvalidOperationException($"The retry for {customer} is {ended.State}.");
            RequireCharges(customer, 1);
        }

        await visitor.ClickAsync("Retry all");
        await visitor.SeeAsync("There is nothing to retry");
    }

    private async Task ContinueHeldAsync()
    {
        await network.Shop.Tasks.SubmitAsync(new TaskRequest { Id = "subscription", Capability = "subscribe", Input = Payload.FromObject("grace") });
        await visitor.GoToAsync(network.Dashboard);
        await visitor.SeeAsync("A task for subscribe is held");
        await CheckAsync("held-overview");

        await visitor.Page.Locator(".findings article", new() { HasText = "is held" }).GetByText("See more").ClickAsync();
        await visitor.Page.GetByRole(AriaRole.Link, new() { Name = "subscribe", Exact = true }).ClickAsync();
        await visitor.SeeAsync("This task is held.");
        await CheckAsync("held");

        await visitor.ClickAsync("Use the earlier result");
        await visitor.SeeAsync("Welcome, grace.");
        await visitor.SeeAsync("The code of this task has a mistake: call-changed.");
        RequireCharges("grace", 1);
    }

    private static void RequireCharges(string customer, int expected)
    {
        if (Checkout.Charges.GetValueOrDefault(customer) is var charges && charges != expected)
            throw new InvalidOperationException($"{customer} was charged {charges} times instead of {expected}.");
    }

    /// <summary>Lets an order fail after its charge, and then removes the cause.</summary>
    private async Task FailAsync(string customer, params string[] labels)
    {
        Checkout.Unshippable[customer] = true;
        var order = new TaskRequest { Id = $"order-{customer}", Capability = "order", Labels = { labels }, Input = Payload.FromObject(customer) };
        await network.Shop.Tasks.RunAsync(order).WaitAsync(Patience);
        Checkout.Unshippable.TryRemove(customer, out _);
    }

    private async Task AnswerAsync(string button)
    {
        var dialog = visitor.Page.GetByRole(AriaRole.Dialog);
        await dialog.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
        await dialog.WaitForAsync(new() { State = WaitForSelectorState.Detached });
    }

    private Task CheckAsync(string name) => visitor.CheckAsync(pictures, name);
}
