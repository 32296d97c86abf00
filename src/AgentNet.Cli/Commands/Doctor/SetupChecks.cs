using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using AgentNet.Models;
using AgentNet.Models.Clients;
using AgentNet.ReadyAgents;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Commands.Doctor;

/// <summary>Checks what the settings refer to: folders, language models, and proxies.</summary>
internal static class SetupChecks
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public static async Task<List<Finding>> RunAsync(IConfiguration configuration, CancellationToken cancellationToken)
    {
        var agents = AgentNetOptions.Read<ReadyAgentsOptions>(configuration, ReadyAgentsOptions.Section);
        var missing = agents.ReadRoots.Select(FolderRoots.WithoutTenant).Where(folder => !Directory.Exists(folder)).Select(folder => Finding.Wrong(
            "documents", $"{folder} does not exist", $"Create it, or correct {ReadyAgentsOptions.Section}:ReadRoots."));
        var closed = agents.WriteRoots.Select(FolderRoots.WithoutTenant).Where(folder => !CanWrite(folder)).Select(folder => Finding.Wrong(
            "documents", $"{folder} cannot be written", $"Let the user who runs the node write there, or correct {ReadyAgentsOptions.Section}:WriteRoots."));
        var models = ModelHosting.ReadModels(configuration).Select(model => CheckModelAsync(model.Key, model.Value, cancellationToken));
        return [.. missing, .. closed, .. CheckProxy(Environment.GetEnvironmentVariable), .. await Task.WhenAll(models)];
    }

    /// <summary>Unless NO_PROXY excludes it, most programs send requests for localhost to the proxy too.</summary>
    public static IEnumerable<Finding> CheckProxy(Func<string, string?> variable)
    {
        var proxy = new[] { "http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY" }.FirstOrDefault(name => variable(name) is { Length: > 0 });
        var direct = (variable("no_proxy") ?? variable("NO_PROXY") ?? "").Split(',', StringSplitOptions.TrimEntries);
        if (proxy is not null && !direct.Contains("*") && !direct.Contains("localhost"))
            yield return Finding.Warning("proxy", $"{proxy} also sends requests for this machine to {variable(proxy)}", "Workers and models on this machine may not be reached. Set NO_PROXY=localhost,127.0.0.1");
    }

    /// <summary>Requests the list of models, which is free of charge.</summary>
    private static async Task<Finding> CheckModelAsync(string name, ModelOptions model, CancellationToken cancellationToken)
    {
        var (check, key, variable) = ($"model {name}", ModelHosting.ReadKey(model), ModelHosting.ShowKeyVariable(model));
        if (model is { Endpoint: null, Name: "" })
            return Finding.Warning(check, "has no address, so it works only in a program that adds its client", $"For other programs, set Models:{name}:Endpoint and Name.");
        if (model.Endpoint is not { IsAbsoluteUri: true, Scheme: "http" or "https" } endpoint || model.Name == "")
            return Finding.Wrong(check, "has no address or no name", $"Set Models:{name}:Endpoint, such as http://localhost:11434/v1, and Models:{name}:Name.");

        if (model.TokenScope == "") ModelHosting.Validate(name, model);
        else ExtraHeaders.Validate(name, model);

        var protocol = ProviderProtocol.Of(name, model);
        using var http = new HttpClient(ExtraHeaders.AddTo(ModelHosting.CreateNetwork(), model)) { Timeout = Patience };
        using var request = protocol?.DescribeModel(model, key ?? ModelHosting.NoKey)
            ?? new HttpRequestMessage(HttpMethod.Get, $"{endpoint.OriginalString.TrimEnd('/')}/models");
        if (key is not null && protocol is null && model.TokenScope == "") request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        try
        {
            using var response = await http.SendAsync(request, cancellationToken);
            var answer = await response.Content.ReadAsStringAsync(cancellationToken);

            // Gemini refuses a key with the status 400.
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden || answer.Contains("API_KEY_INVALID", StringComparison.Ordinal))
            {
                if (model.TokenScope != "") return Finding.Ok(check, $"{endpoint.OriginalString} answers. The token was not checked: only your program has the credential");

                return key is null
                    ? Finding.Wrong(check, $"{endpoint.OriginalString} wants a key, and {variable} is empty", $"Set {variable} before you start the node.")
                    : Finding.Wrong(check, $"{endpoint.OriginalString} refuses the key in {model.ApiKeyVariable}", "Correct it, then start the node again.");
            }

            if (protocol is not null && response.StatusCode == HttpStatusCode.NotFound)
                return Finding.Warning(check, $"{endpoint.OriginalString} does not list '{model.Name}'", $"Try it: agentnet models try {name}");

            var known = response.IsSuccessStatusCode ? FindModels(answer) : [];
            return known.Count == 0 || known.Exists(one => one == model.Name || one == $"{model.Name}:latest")
                ? Finding.Ok(check, $"{endpoint.OriginalString} answers")
                : Finding.Warning(check, $"{endpoint.OriginalString} lists no '{model.Name}', but {string.Join(", ", known.Take(5))}", $"Correct Models:{name}:Name, or load the model there.");
        }
        catch (Exception failure) when (failure is HttpRequestException || !cancellationToken.IsCancellationRequested)
        {
            var reason = failure is HttpRequestException ? failure.GetBaseException().Message : $"no answer within {Patience.TotalSeconds} s";
            return Finding.Wrong(check, $"{endpoint.OriginalString} cannot be reached: {reason}", $"Start the model's server, or correct Models:{name}:Endpoint.");
        }
    }

    /// <summary>Empty for servers that have no such list.</summary>
    private static List<string> FindModels(string answer) => AgentNet.Agents.AgentJson.TryParse(answer) is JsonObject list && list["data"] is JsonArray models
        ? [.. models.Select(model => $"{(model as JsonObject)?["id"]}")]
        : [];

    /// <summary>Whether files can be written to a folder, or the folder can be created.</summary>
    public static bool CanWrite(string folder)
    {
        try
        {
            var existing = Path.GetFullPath(folder);
            while (!Path.Exists(existing)) existing = Path.GetDirectoryName(existing)!;
            File.Create(Path.Combine(existing, $".{Guid.NewGuid():n}"), 1, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception denied) when (denied is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
