using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>A task and its expected end.</summary>
internal sealed record TestTask(string Id, string Capability, object Input, string Expected, string? Agent = null)
{
    /// <summary>Tasks that must end before this one begins.</summary>
    public string[] Dependencies { get; init; } = [];

    public string? Region { get; init; }

    public static TestTask Echo(string id, string text) => new(id, "echo", text, $"completed \"{text}\"");

    public static TestTask Sleep(string id, int milliseconds) => new(id, "sleep", milliseconds, $"completed {milliseconds}");

    /// <summary>A task that needs agents of two programs.</summary>
    public static TestTask Greet(string id, string name) => new(id, "greet", new { name }, $"completed \"HELLO, {name.ToUpperInvariant()}!\"");

    /// <summary>A task that blocks a thread.</summary>
    public static TestTask Block(string id, int milliseconds, string agent) => new(id, "block", milliseconds, $"completed {milliseconds}", agent);

    /// <summary>A task whose agent records when it began and ended.</summary>
    public static TestTask Work(string id, int milliseconds) => new(id, "work", milliseconds, $"completed {milliseconds}");

    /// <summary>A task that needs a GPU, and runs until the story creates the file <see cref="NodeProgram.Drawn"/>.</summary>
    public static TestTask Draw(string id) => new(id, "draw", "cat", "completed \"cat\"");

    /// <summary>A task whose first attempts fail.</summary>
    public static TestTask Fail(string id, int times) => new(id, "fail", times, $"completed {times}");

    /// <summary>A task that does a step, sleeps until a signal with its id as the key, and returns the versions of the program before and after it.</summary>
    public static TestTask Wait(string id, string signal, string versions) => new(id, "wait", signal, $"completed \"{versions}\"");

    /// <summary>A turn of a conversation. The expected answer is the list of all numbers sent so far, from 1 on.</summary>
    public static TestTask Turn(string id, string conversation, int number) =>
        new(id, "remember", number, $"completed [{string.Join(',', Enumerable.Range(1, number))}]", $"remember@{conversation}");
}
