using AgentNet.Cli.Commands.Doctor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Cli.Tests.Commands.Doctor;

[Collection(nameof(TestNode))]
public sealed class DoctorCommandTests(TestNode node)
{
    [Fact]
    public async Task A_question_to_a_person_is_no_fault()
    {
        var task = (await node.RunAsync("submit", "ask-boss")).Output.Trim();
        await node.RunUntilAsync("Which colour?", "inbox");

        var examined = await node.RunAsync("doctor");

        examined.ExitCode.ShouldBe(0, examined.Output);
        examined.Output.ShouldContain("agentnet inbox");
        await node.RunAsync("task", task, "--cancel");
    }

    [Fact]
    public async Task Unsafe_settings_of_the_node_are_warnings_whatever_the_settings_of_the_command_are()
    {
        using var folder = new TemporaryFolder();
        await using var app = TestHost.CreateWebBuilder(folder.Path, TestDefaults.None).AddAgentNet().Build().MapAgentNet();
        await app.StartNodeAsync();
        await app.UntilReadyAsync();

        var examined = await Outcome.OfAsync("doctor", "--data", folder.Path, "--set", "AgentNet:Defaults=0.4");
        await app.StopAsync();

        examined.ExitCode.ShouldBe(0, examined.Output);
        examined.Output.ShouldMatch("warning +defaults +The program names no defaults");
        examined.Output.ShouldMatch("warning +access +The API is open without a key");
    }

    [Theory]
    [InlineData("/no/such/folder does not exist", "ReadyAgents:ReadRoots:0=/no/such/folder")]
    [InlineData("/no/such/folder does not exist", "ReadyAgents:ReadRoots:0=/no/such/folder/{tenant}")]
    [InlineData("reports cannot be written", "ReadyAgents:WriteRoots:0=AgentNet.dll/reports")]
    [InlineData("http://127.0.0.1:1 cannot be reached", "Models:default:Endpoint=http://127.0.0.1:1", "Models:default:Name=small")]
    [InlineData("has no address or no name", "Models:default:Name=small")]
    public async Task What_a_setting_names_must_be_there(string found, params string[] settings)
    {
        var examined = await node.RunAsync(["doctor", .. settings.SelectMany(setting => new[] { "--set", setting })]);
        examined.ExitCode.ShouldBe(1);
        examined.Output.ShouldContain(found);
    }

    [Fact]
    public async Task A_data_folder_that_cannot_be_made_is_found_before_a_node_starts() =>
        (await Outcome.OfAsync("doctor", "--data", "AgentNet.dll/data")).Output.ShouldMatch("wrong +folder");

    [Fact]
    public async Task Another_program_is_not_taken_for_a_node()
    {
        await using var other = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        other.MapFallback(() => Results.Text("<html>Welcome!</html>", "text/html"));
        await other.StartAsync();

        var examined = await Outcome.OfAsync("doctor", "--url", other.Urls.First());

        examined.Output.ShouldContain("but it is not a node");
        examined.Output.ShouldNotContain("Welcome");
    }

    [Theory]
    [InlineData(StatusCodes.Status401Unauthorized, "wrong", "NO_SUCH_KEY is empty")]
    [InlineData(StatusCodes.Status200OK, "warning", "lists no 'large', but small:latest")]
    [InlineData(StatusCodes.Status404NotFound, "ok", "answers")]
    public async Task A_model_is_asked_whether_it_is_there(int status, string result, string found)
    {
        await using var model = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        model.MapGet("/v1/models", () => Results.Json(new { data = new[] { new { id = "small:latest" } } }, statusCode: status));
        await model.StartAsync();

        var examined = await node.RunAsync(
            "doctor", "--set", $"Models:default:Endpoint={model.Urls.First()}/v1", "--set", "Models:default:Name=large", "--set", "Models:default:ApiKeyVariable=NO_SUCH_KEY");

        examined.Output.ShouldMatch($"{result} +model default .*{found}");
    }

    [Fact]
    public async Task Models_that_need_the_code_of_a_program_are_not_reported_as_wrong()
    {
        await using var model = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        model.MapGet("/v1/models", () => Results.Unauthorized());
        await model.StartAsync();
        string[] settings = [$"azure:Endpoint={model.Urls.First()}/v1", "azure:Name=large", "azure:TokenScope=models", "claude:InputPrice=3"];

        var examined = await node.RunAsync(["doctor", .. settings.SelectMany(setting => new[] { "--set", $"Models:{setting}" })]);

        examined.Output.ShouldMatch("ok +model azure .*token was not checked");
        examined.Output.ShouldMatch("warning +model claude .*adds its client");
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("example.com,localhost", false)]
    [InlineData("*", false)]
    public void A_proxy_that_catches_this_machine_is_found(string? direct, bool isFound) =>
        SetupChecks.CheckProxy(name => name switch { "HTTP_PROXY" => "http://proxy:3128", "NO_PROXY" => direct, _ => null }).Any().ShouldBe(isFound);
}
