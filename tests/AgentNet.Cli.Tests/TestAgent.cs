using AgentNet.People;

namespace AgentNet.Cli.Tests;

/// <summary>The agent that the commands of these tests use.</summary>
[Agent("tester", Tags = ["greeters"])]
internal sealed class TestAgent
{
    [Capability("greet", Description = "Greets a person by name.")]
    public static Greeting Greet(Person person) => new($"Hello, {person.Name}!");

    [Capability("fail")]
    public static string Fail() => throw new PermanentTaskException("no-luck", "It never works.");

    [Capability("ask-boss")]
    public static async Task<string> AskAsync(TaskContext context) => (await context.AskPersonAsync(Addressee.Role("boss"), "Which colour?")).Text;

    [Capability("wait")]
    public static async Task<string> WaitAsync(TaskContext context)
    {
        await Task.Delay(Timeout.Infinite, context.CancellationToken);
        return "";
    }
}

internal sealed record Person(string Name);

internal sealed record Greeting(string Text);
