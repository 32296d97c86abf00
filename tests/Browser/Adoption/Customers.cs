using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Playwright;

namespace BrowserTests.Adoption;

/// <summary>Sends a message, and returns what the customer sees then. The token is their Stop button.</summary>
internal delegate Task<string> Customer(string text, CancellationToken stop = default);

/// <summary>Signs customers in. Their connections end with the application.</summary>
internal static class Customers
{
    public static async Task<Customer> OpenPageAsync(Visitor visitor, Uri site, string user)
    {
        var page = await visitor.OpenWindowAsync();
        await page.GotoAsync($"{site}as/{user}");
        await page.GetByLabel("Message").WaitForAsync();
        return async (text, stop) =>
        {
            await page.GetByLabel("Message").FillAsync(text);
            await page.Keyboard.PressAsync("Enter");
            using var button = stop.Register(() => _ = page.GetByRole(AriaRole.Button, new() { Name = "Stop" }).ClickAsync());
            return await page.Locator("main[aria-busy=false]", new() { HasText = $"user: {text}" }).InnerTextAsync();
        };
    }

    public static async Task<Customer> ConnectToHubAsync(Uri site, string user)
    {
        var hub = new HubConnectionBuilder().WithUrl($"{site}hub", options => options.AccessTokenProvider = () => SignInAsync(site, user)).Build();
        await hub.StartAsync();
        return async (text, stop) =>
        {
            var answer = "";
            await foreach (var part in hub.StreamAsync<string>("Ask", text, stop)) answer += part;
            return answer;
        };
    }

    public static async Task<Customer> CallApiAsync(Uri site, string user)
    {
        var token = await SignInAsync(site, user);
        return async (text, stop) =>
        {
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
            return string.Concat((await http.GetFromJsonAsync<string[]>($"{site}ask?text={text}", stop))!);
        };
    }

    private static async Task<string?> SignInAsync(Uri site, string user)
    {
        using var http = new HttpClient();
        return (string?)(await http.GetFromJsonAsync<JsonNode>($"{site}as/{user}"))!["accessToken"];
    }
}
