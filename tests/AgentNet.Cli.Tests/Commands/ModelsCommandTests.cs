using System.Text.Json.Nodes;

namespace AgentNet.Cli.Tests.Commands;

public sealed class ModelsCommandTests : IAsyncLifetime
{
    private const string Key = "sk-of-the-trial";

    private readonly TemporaryFolder _folder = new();
    private readonly ProviderServer _server = new();

    public Task InitializeAsync()
    {
        Environment.SetEnvironmentVariable("AGENTNET_TRIAL_KEY", Key);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _folder.Dispose();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("chat-completions", "/v1", "/v1/chat/completions")]
    [InlineData("anthropic", "", "/v1/messages")]
    [InlineData("anthropic", "/v1/", "/v1/messages")]
    [InlineData("gemini", "", "/v1beta/models/small:streamGenerateContent")]
    [InlineData("gemini", "/v1", "/v1/models/small:streamGenerateContent")]
    public async Task A_model_that_works_passes_all_checks(string protocol, string path, string sentTo)
    {
        var tried = await TryAsync($"Protocol={protocol}", $"Endpoint={_server.Url}{path}");

        tried.ExitCode.ShouldBe(0, tried.Output + tried.Error);
        tried.Output.ShouldMatch(@"(?s)ok +answer.*ok +stream .* in 2 pieces.*ok +tool.*ok +follow-up.*ok +usage +500 input tokens, 100 output tokens");
        _server.Requests.Count.ShouldBe(5);
        _server.Requests.Last().Path.ShouldBe(sentTo);
        _server.Requests.ShouldAllBe(request => request.Headers.Values.Any(value => value.EndsWith(Key)));
        if (protocol == "anthropic") _server.Requests.ShouldAllBe(request => request.Headers["x-api-key"] == Key);
    }

    [Fact]
    public async Task A_redirect_of_Claude_is_a_refusal_with_its_status()
    {
        _server.Refuse = _ => (307, "Moved");

        var step = JsonNode.Parse((await TryAsync("Protocol=anthropic", "--json")).Output)!["steps"]![0]!;

        $"{step["code"]}: {step["found"]}".ShouldStartWith("model-refused: it answered with HTTP 307");
    }

    [Fact]
    public async Task A_key_in_the_place_of_its_variable_is_not_shown()
    {
        _server.Refuse = _ => (401, "No key");

        var tried = await TryAsync("ApiKeyVariable=sk-proj-4f9a7c21d05e83b6");

        tried.Output.ShouldContain("takes its name, not the key");
        tried.Output.ShouldNotContain("4f9a7c21");
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("anthropic")]
    [InlineData("gemini")]
    public async Task A_wrong_key_ends_the_trial_and_is_not_shown(string protocol)
    {
        _server.Refuse = _ => (401, $"Incorrect key: {Key[..8]}***");

        var tried = await TryAsync($"Protocol={protocol}", "--json");

        tried.ExitCode.ShouldBe(1);
        var steps = JsonNode.Parse(tried.Output)!["steps"]!.AsArray();
        steps.Select(step => $"{step!["status"]}").ShouldBe(["wrong", "skipped", "skipped", "skipped", "skipped"]);
        $"{steps[0]!["code"]}: {steps[0]!["remedy"]}".ShouldStartWith("model-refused: Correct the key in AGENTNET_TRIAL_KEY.");
        tried.Output.ShouldNotContain(Key[..8]);
    }

    [Fact]
    public async Task A_refusal_of_one_check_names_its_setting_and_the_others_still_run()
    {
        _server.Refuse = body => body["stream"] is null && body["enable_thinking"] is null
            ? (400, "parameter.enable_thinking must be set to false for non-streaming calls")
            : null;

        var tried = await TryAsync();

        tried.ExitCode.ShouldBe(1);
        tried.Output.ShouldMatch("(?s)wrong +answer.*must be set to false.*Set Models:m:ExtraFields:enable_thinking to false.*ok +follow-up");
        (await TryAsync("ExtraFields:enable_thinking=false")).ExitCode.ShouldBe(0);
    }

    [Fact]
    public async Task The_message_of_a_server_is_shown_without_secrets()
    {
        _server.Refuse = _ => (400, $"No route for {Key} and t0ps3cret.");

        (await TryAsync("Headers:X-Team=Bearer t0ps3cret")).Output.ShouldContain("No route for (hidden) and (hidden).");
    }

    [Fact]
    public async Task A_model_without_tools_is_reported()
    {
        _server.CallsTools = false;

        (await TryAsync()).Output.ShouldMatch("(?s)wrong +tool +the model answered without calling.*skipped +follow-up");
    }

    [Theory]
    [InlineData("anthropic")]
    [InlineData("gemini")]
    public async Task A_stream_that_stalls_ends_after_the_timeout(string protocol)
    {
        _server.Stalls = true;

        (await TryAsync($"Protocol={protocol}", "Timeout=300ms")).Output.ShouldMatch(@"wrong +stream .*in time.*\s+-> Raise Models:m:Timeout");
    }

    [Fact]
    public async Task The_wait_that_Anthropic_names_is_read()
    {
        _server.Refuse = _ => (429, "Slow down.");

        (await TryAsync("Protocol=anthropic")).Output.ShouldContain("no more requests for 30 s");
    }

    [Theory]
    [InlineData("chat-completions")]
    [InlineData("anthropic")]
    [InlineData("gemini")]
    public async Task Fields_keep_their_types_and_headers_are_sent(string protocol)
    {
        const string Fields = """{"enable_thinking":false,"zip":"10115","flag":"false","top_k":3,"stop":[],"kwargs":{"on":true,"ids":[1,"2"]}}""";
        File.WriteAllText(_folder["m.json"], $$"""{ "Models": { "m": { "ExtraFields": {{Fields}}, "Headers": { "X-Title": "Shop" } } } }""");

        (await TryAsync($"Protocol={protocol}", $"--config={_folder["m.json"]}")).ExitCode.ShouldBe(0);

        foreach (var request in _server.Requests)
        {
            request.Headers["X-Title"].ShouldBe("Shop");
            foreach (var (name, value) in JsonNode.Parse(Fields)!.AsObject()) request.Body[name]!.ToJsonString().ShouldBe(value!.ToJsonString());
        }
    }

    [Fact]
    public async Task Names_in_a_HOCON_file_reach_the_server_unchanged()
    {
        File.WriteAllText(_folder["m.conf"], "models.m.headers.X-Title = Shop\nmodels.m.extra-fields { top-k = 3, stream_options = null, kwargs.on = false }");

        await TryAsync($"--config={_folder["m.conf"]}");

        var request = _server.Requests.Last();
        $"{request.Headers["X-Title"]} {request.Body["top-k"]!.ToJsonString()} {request.Body["kwargs"]!.ToJsonString()}".ShouldBe("""Shop 3 {"on":false}""");
        request.Body.ContainsKey("stream_options").ShouldBeFalse();
    }

    [Fact]
    public async Task Objects_are_merged_with_those_of_the_request()
    {
        await TryAsync("Protocol=gemini", "ExtraFields:generationConfig:maxOutputTokens=900", "ExtraFields:generationConfig:topK=3");

        var config = _server.Requests.Last().Body["generationConfig"]!;
        $"{config["maxOutputTokens"]} {config["topK"]}".ShouldBe("900 3");
    }

    [Theory]
    [InlineData("cannot have 'stream'", "ExtraFields:stream=false")]
    [InlineData("whole number", "ExtraFields:max_tokens=many")]
    [InlineData("Set its fields", "ExtraFields=t0ps3cret")]
    [InlineData("Set each header", "Headers=t0ps3cret")]
    [InlineData("cannot have 'Content-Type'", "Headers:Content-Type=t0ps3cret")]
    [InlineData("cannot have 'X Team'", "Headers:X Team=t0ps3cret")]
    [InlineData("one line", "Headers:X-Team=t0ps3cret\nX-More: 1")]
    [InlineData("anthropic or gemini", "Protocol=claude")]
    [InlineData("such as claude", "Protocol=anthropic", "Name=")]
    [InlineData("credential of your program", "TokenScope=models")]
    [InlineData("Name one of these: m", "other")]
    public async Task Wrong_settings_end_with_2_before_any_request(string reason, params string[] settings)
    {
        var tried = await TryAsync(settings);

        tried.ExitCode.ShouldBe(2);
        tried.Error.ShouldContain(reason);
        tried.Error.ShouldNotContain("t0ps3cret");
        _server.Requests.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("auto", "OPENAI_API_KEY")]
    [InlineData("anthropic", "ANTHROPIC_API_KEY")]
    [InlineData("gemini", "GEMINI_API_KEY")]
    public async Task The_configuration_shows_the_variable_of_each_protocol_and_hides_headers(string protocol, string variable)
    {
        string[] settings = [$"Endpoint={_server.Url}", $"Protocol={protocol}", "Headers:X-Team=t0ps3cret", "ExtraFields:enable_thinking=false"];

        var shown = (await Outcome.OfAsync(["config", "show", "Models", .. settings.Select(setting => $"--set=Models:m:{setting}")])).Output;

        shown.ShouldMatch($@"(?s)ApiKeyVariable +{variable} .*ExtraFields:enable_thinking +false .*Headers:X-Team +\(hidden\)");
        shown.ShouldNotContain("t0ps3cret");
    }

    [Theory]
    [InlineData("auto", "/models")]
    [InlineData("anthropic", "/v1/models/small")]
    [InlineData("gemini", "/v1beta/models/small")]
    public async Task The_doctor_asks_each_protocol_with_key_and_headers(string protocol, string path)
    {
        var settings = ToArguments([$"Protocol={protocol}", "Headers:X-Title=Shop"]);

        (await Outcome.OfAsync(["doctor", "--url", _server.Url, .. settings])).Output.ShouldMatch("ok +model m ");

        var headers = _server.Requests.Single(request => request.Path == path).Headers;
        headers["X-Title"].ShouldBe("Shop");
        headers.Values.ShouldContain(value => value.EndsWith(Key));
    }

    [Fact]
    public async Task Each_entry_on_the_page_of_providers_works()
    {
        var settings = File.ReadAllText(RepositoryRoot.Find("docs/ai/providers.md")).Split("```")[1]["json".Length..];
        File.WriteAllText(_folder["page.json"], settings);

        foreach (var (name, _) in JsonNode.Parse(settings)!["Models"]!.AsObject())
        {
            var tried = await Outcome.OfAsync(
                "models", "try", name, "--config", _folder["page.json"],
                "--set", $"Models:{name}:Endpoint={_server.Url}", "--set", $"Models:{name}:ApiKeyVariable=AGENTNET_TRIAL_KEY");
            tried.ExitCode.ShouldBe(0, tried.Output + tried.Error);
        }
    }

    private Task<Outcome> TryAsync(params string[] settings) => Outcome.OfAsync(["models", "try", .. ToArguments(settings)]);

    /// <param name="settings">Settings of the model "m", or other arguments.</param>
    private IEnumerable<string> ToArguments(string[] settings) =>
        new[] { $"--data={_folder.Path}", $"Endpoint={_server.Url}", "Name=small", "ApiKeyVariable=AGENTNET_TRIAL_KEY" }.Concat(settings)
            .SelectMany(one => one.StartsWith("--") || !one.Contains('=') ? new[] { one } : ["--set", $"Models:m:{one}"]);
}
