using AgentNet.Cli.Commands.Tasks;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Tests;

[Collection(nameof(TestNode))]
public sealed class TaskArgumentsTests(TestNode node)
{
    [Fact]
    public async Task Every_field_of_a_task_has_an_option()
    {
        const string Typed = "greet name=Ada --id a --name title --label team=red --agent tester --tag greeters --agent-version 1.0.0 --needs gpu=1 "
            + "--region eu "
            + "--strategy round-robin --priority 7 --in 1h --deadline 2999-01-01T00:00Z --timeout 5 --retries 2 --retry-delay 3s --max-retry-delay 1m "
            + "--budget tokens=1,cost=2,minutes=3,depth=4,ask-person --only greet --after b --on-dependency-failure skip --literal --person 42";
        var arguments = new TaskArguments();
        var command = new CliCommand("submit", "", "") { arguments.All, GlobalOptions.All };

        var body = await arguments.ReadAsync(new CommandContext(command.Parse([.. Typed.Split(' '), "--data", node.DataFolder]), default));

        FindUnset(body).Concat(FindUnset(body.Budget!)).ShouldBeEmpty();
        FindUnset(body.Requirements!).ShouldBe([nameof(RequirementsBody.AgentId), nameof(RequirementsBody.AgentName)], "These are other names of Agent.");
        (body.RetryBaseMs, body.RetryCapMs).ShouldBe((3000, 60_000));
    }

    [Theory]
    [InlineData("--label", "red", "team=red")]
    [InlineData("--retry-delay", "5", "with its unit")]
    [InlineData("--deadline", "soon", "is not a time")]
    [InlineData("--on-dependency-failure", "ignore", "Proceed")]
    public async Task A_wrong_value_is_refused_with_advice(string option, string value, string advice)
    {
        var outcome = await node.RunAsync("submit", "greet", "name=Ada", option, value);

        outcome.ExitCode.ShouldBe(ExitCode.Usage);
        outcome.Error.ShouldContain(advice);
    }

    private static IEnumerable<string> FindUnset(object body) =>
        body.GetType().GetProperties().Where(property => property.GetValue(body) is null or false).Select(property => property.Name);
}
