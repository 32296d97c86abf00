using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace SupportDesk.Tests;

internal static class Approvals
{
    /// <summary>Answers the only open question, as the inbox's web component does.</summary>
    public static async Task AnswerAsync(this HttpClient browser, string answer)
    {
        var question = Assert.Single(JsonNode.Parse(await browser.GetStringAsync("/inbox/questions"))!["questions"]!.AsArray());
        (await browser.PostAsJsonAsync($"/inbox/questions/{question!["id"]}", new { answer })).EnsureSuccessStatusCode();
    }
}
