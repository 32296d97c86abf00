using System.Net;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Models;
using AgentNet.ReadyAgents.Models;

namespace AgentNet.Cli.Commands.Models;

/// <summary>Notes what a model's server has answered. A node hides its messages, since they may repeat a prompt, but those of a trial are no secret.</summary>
internal sealed class ServerWatch(ModelOptions model) : DelegatingHandler(ModelHosting.CreateNetwork())
{
    private const int MaxMessageLength = 300;

    // Shorter words of a header, such as "v1", are no keys, and hiding them would garble the message.
    private const int MinSecretLength = 4;

    /// <summary>The path of the last request that the server has accepted.</summary>
    public string AcceptedPath { get; private set; } = "";

    /// <summary>The status of the first refusal since then; 0 if there is none.</summary>
    public int Status { get; private set; }

    public string? Message { get; private set; }

    public void Reset() => (Status, Message) = (0, null);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (response.IsSuccessStatusCode)
        {
            AcceptedPath = request.RequestUri!.AbsolutePath;
            Reset();
        }
        else if (Status is 0 or 404 or 405)
        {
            // The client reads the answer too. A server that refuses a key often repeats a part of it.
            var answer = await response.Content.ReadAsStringAsync(cancellationToken);
            var copy = new StringContent(answer) { Headers = { ContentType = response.Content.Headers.ContentType } };
            response.Content.Dispose();
            response.Content = copy;
            Status = (int)response.StatusCode;
            Message = response.StatusCode == HttpStatusCode.Unauthorized ? null : Show(answer);
        }

        return response;
    }

    private static string? FindMessage(JsonNode? node) => node switch
    {
        JsonArray items => items.Select(FindMessage).FirstOrDefault(),
        JsonObject fields => FindMessage(fields["error"]) ?? FindMessage(fields["message"] ?? fields["msg"] ?? fields["detail"]),
        _ => node?.ToString(),
    };

    private string? Show(string answer)
    {
        var text = FindMessage(AgentJson.TryParse(answer)) ?? (answer.TrimStart().StartsWith('<') ? "" : answer);
        var secrets = model.Headers.Values.Append(ModelHosting.ReadKey(model) ?? "").SelectMany(value => value.Split([' ', '=', ';', ',']))
            .Where(word => word.Length >= MinSecretLength).OrderByDescending(word => word.Length);
        text = secrets.Aggregate(text, (shown, secret) => shown.Replace(secret, "(hidden)", StringComparison.Ordinal)).ReplaceLineEndings(" ").Trim();
        return text == "" ? null : text.Length > MaxMessageLength ? $"{text[..MaxMessageLength]}..." : text;
    }
}
