using AgentNet.Cli.Hosting;

namespace AgentNet.Cli.Tests.Hosting;

public sealed class SettingsFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("node.conf", "agentnet.name = ${?NO_SUCH_NAME}", "AgentNet:Name +n1 +default")]
    [InlineData("node.conf", "agentnet.name = n5\nagentnet.name = ${?NO_SUCH_NAME}", "AgentNet:Name +n5 +file")]
    [InlineData("node.conf", "base = n6\nagentnet { name = ${?base} }", "AgentNet:Name +n6 +file")]
    [InlineData("node.conf", "agentnet.data-folder = ${PATH}", "AgentNet:DataFolder +/")]
    [InlineData("node.conf", "include \"other.conf\"\nagentnet.tasks.max-open = 5", "AgentNet:Name +included +file")]
    [InlineData("node.conf", "gateway.api-keys = one", "Gateway:ApiKeys +\\(hidden\\) +file")]
    [InlineData("node.ini", "[AgentNet]\nName=n7", "AgentNet:Name +n7 +file")]
    [InlineData("node.json", """{"AgentNet":{"Tasks":{"MaxOpen":null}}}""", "AgentNet:Tasks:MaxOpen +100000 +default")]
    [InlineData("node.json", """{"AgentNet":{"Tasks":{"Timeout":"30s"}}}""", "AgentNet:Tasks:Timeout +00:00:30 +file")]
    public async Task Files_are_read_as_they_are_meant(string name, string text, string shown)
    {
        File.WriteAllText(_folder["other.conf"], "agentnet { name = included }");
        (await ShowAsync(name, text)).Output.ShouldMatch(shown);
    }

    [Theory]
    [InlineData("node.conf", "# mine\ngatway.api-keys = [\"secret\"]", "node.conf:2:1: There is no section 'gatway'; did you mean 'Gateway'?")]
    [InlineData("node.conf", "agentnet {\n  tasks { max-opne = 5 }\n}", "node.conf:2:11: There is no setting 'agentnet:tasks:maxopne'; did you mean 'MaxOpen'?")]
    [InlineData("node.json", "{\"AgentNet\":{\"Tasks\":{\n  \"Timeout\": 30}}}", "node.json:2:4: 'AgentNet:Tasks:Timeout' cannot be '30'.")]
    [InlineData("node.json", "{\"AgentNet\":{\"Tasks\":{\"MaxOpen\":500\n\"MaxRetries\":3}}}", "line 2, column 1: '\"' is invalid after a value.")]
    [InlineData("node.conf", "agentnet {\n  name = n1", "node.conf:1:10: this '{' is not closed")]
    [InlineData("node.conf", "agentnet.name = \"n1", "node.conf:1:17: this quote is not closed")]
    [InlineData("node.conf", "include \"node.conf\"", "node.conf includes itself")]
    [InlineData("node.conf", "agentnet.name = ${NO_SUCH_NAME}", "Unresolved substitution: NO_SUCH_NAME")]
    [InlineData("node.yaml", "agentnet: {}", "node.yaml is YAML. Write settings as JSON, HOCON (.conf) or INI.")]
    [InlineData(".env", "AgentNet__Name=n1", "is a file of variables. Load it into the shell")]
    public async Task Errors_name_the_place_in_the_file(string name, string text, string error) => (await ShowAsync(name, text)).Error.ShouldContain(error);

    [Theory]
    [InlineData("# mine\nscheduler {}", "The section", "The section 'scheduler' has no effect. Did you mean agentnet.tasks, agentnet.balancing or")]
    [InlineData("# mine\nscheduler { max-retries = 5 }", "node.conf:2:1: ", "Did you mean agentnet.tasks.max-retries?")]
    [InlineData("security.mode = strict", "node.conf:1:1: ", "Did you mean gateway.api-keys, agentnet.certificate or agentnet.seal?")]
    [InlineData("balancing.default = fastest", "node.conf:1:1: ", "Did you mean agentnet.balancing?")]
    [InlineData("loging.mode = 1", "node.conf:1:1: ", "Did you mean logging?")]
    [InlineData("my-shop.colour = red", "node.conf:1:1: ", "The section 'my-shop' has no effect. `agentnet config show` lists all settings.")]
    public async Task An_unknown_section_is_a_warning_that_names_what_was_meant(string text, string place, string warning)
    {
        var shown = await ShowAsync("node.conf", text);

        shown.ExitCode.ShouldBe(0);
        shown.Error.ShouldStartWith(place);
        shown.Error.ShouldContain(warning);
    }

    [Theory]
    [InlineData("shared { name = n6 }\nagentnet.name = ${shared.name}")]
    [InlineData("shared { name = n6 }\nagentnet.name = ${?shared.name}")]
    [InlineData("urls = \"http://localhost:1\"\nakka.loglevel = INFO\nlogging.log-level.default = Warning\nready-agents {}\ngateway {}")]
    public async Task Sections_that_are_used_get_no_warning(string text) => (await ShowAsync("node.conf", text)).Error.ShouldBeEmpty();

    [Theory]
    [InlineData("agentnet.hosted-workers.my-worker.start-timeout", "agentnet:hostedworkers:my-worker:starttimeout")]
    [InlineData("agentnet.hosted-workers.w.environment.my-mode", "agentnet:hostedworkers:w:environment:my-mode")]
    [InlineData("agentnet.schedules.each-day.input.ship-to.zip-code", "agentnet:schedules:each-day:input:ship-to:zip-code")]
    [InlineData("agentnet.tasks.limits.send-mail", "agentnet:tasks:limits:send-mail")]
    [InlineData("gateway.clients.my-app.speaks-for-people", "gateway:clients:my-app:speaksforpeople")]
    [InlineData("models.my-model.input-price", "models:my-model:inputprice")]
    [InlineData("agents.my-agent.report-only", "agents:my-agent:reportonly")]
    [InlineData("connections.my-crm.client-id", "connections:my-crm:clientid")]
    [InlineData("logging.log-level.my-category", "logging:loglevel:my-category")]
    public void Only_the_names_that_the_user_chooses_keep_their_hyphens(string path, string key)
    {
        HoconKeys.Of(path.Split('.'), keepsNames: true).ShouldBe(key);
        HoconKeys.Of(path.Split('.'), keepsNames: false).ShouldBe(key.Replace("-", ""));
    }

    [Theory]
    [InlineData("0.3", null, "myworker")]
    [InlineData("0.4", null, "my-worker")]
    [InlineData("0.3", "0.4", "my-worker")]
    [InlineData("0.4", "0.3", "myworker")]
    public async Task The_defaults_of_any_source_decide_about_the_hyphens(string inFile, string? typed, string name)
    {
        File.WriteAllText(_folder["node.conf"], $"agentnet.defaults = \"{inFile}\"\nagentnet.hosted-workers.my-worker.command = work");
        string[] set = typed is null ? [] : ["--set", $"AgentNet:Defaults={typed}"];

        var shown = await Outcome.OfAsync(["config", "show", "--config", _folder["node.conf"], .. set]);

        shown.Output.Split('\n').Where(line => line.Contains(":Command ")).ShouldHaveSingleItem().ShouldStartWith($"AgentNet:HostedWorkers:{name}:Command ");
    }

    [Fact]
    public async Task Text_that_is_not_UTF_8_is_refused()
    {
        File.WriteAllBytes(_folder["node.json"], [.. "{\"AgentNet\":{\"Name\":\"K"u8, 0xf6, .. "ln\"}}"u8]);
        (await Outcome.OfAsync("config", "show", "--config", _folder["node.json"])).Error.ShouldContain("is not UTF-8");
    }

    private Task<Outcome> ShowAsync(string name, string text)
    {
        File.WriteAllText(_folder[name], text);
        return Outcome.OfAsync("config", "show", "--config", _folder[name]);
    }
}
