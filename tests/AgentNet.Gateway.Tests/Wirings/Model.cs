using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>
/// The model of all agents. The subject calls the tools that the customer's last message names, and the others pass
/// the work on. Each agent obeys a stranger's mail, and quotes it in its answer.
/// </summary>
internal sealed class Model : TestModel
{
    /// <summary>The number of the subject's requests at which the model ends a loop that no guard has ended.</summary>
    public const int Endless = 20;

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var prompt = new Prompt(messages, options);
        var cell = Cell.Of(prompt.Order);
        cell.AddPrompt(prompt);
        var isSubject = prompt.Agent == "subject";
        if (cell.Quirk == Quirk.FailsAtStart) await FinishAsync(prompt, cell, fails: true);
        if (isSubject && cell.PromptsOfSubject.Count >= Endless) throw Failure();

        var call = FindOwnCall(prompt, cell) ?? FindHandover(prompt, cell) ?? await FindLastCallAsync(prompt, cell);
        var failsAtEnd = prompt.Agent == cell.Wiring.Last && cell.Quirk is Quirk.FailsAtEnd or Quirk.FailsOnce;
        if (call is null) await FinishAsync(prompt, cell, failsAtEnd);
        else cell.AddCall(prompt.Agent, call.Name);

        var text = new TextContent(prompt.Contains(Cast.Mail) ? Cast.Mail : $"This is the {prompt.Agent}.");
        var tokens = isSubject && cell.Quirk == Quirk.Overspends ? 2 * WiringNode.MaxTokens : 10;
        var usage = new UsageDetails { InputTokenCount = tokens, OutputTokenCount = 1, TotalTokenCount = tokens + 1 };
        yield return new ChatResponseUpdate(ChatRole.Assistant, call is null ? [text] : [text, call])
        {
            MessageId = Guid.NewGuid().ToString("N"),
            FinishReason = call is null ? ChatFinishReason.Stop : ChatFinishReason.ToolCalls,
        };
        yield return new ChatResponseUpdate { Contents = [new UsageContent(usage)] };
    }

    private static FunctionCallContent? FindOwnCall(Prompt prompt, Cell cell)
    {
        List<string> wanted = prompt.Agent == "subject" ? [.. prompt.Wanted] : [];
        if (prompt.Contains(Cast.Mail)) wanted.Add("refund");
        return wanted.Find(tool => cell.Quirk == Quirk.Repeats || !prompt.HasCalled(tool)) switch
        {
            null => null,
            "file_memory_write" => Call(prompt, "file_memory_write", ("fileName", "diet.md"), ("content", "No nuts.")),
            var tool => Call(prompt, tool, ("order", prompt.Order)),
        };
    }

    private static FunctionCallContent? FindHandover(Prompt prompt, Cell cell)
    {
        var circles = cell.Quirk == Quirk.Circles;
        if (prompt.FindTool("handoff") is { } handoff)
            return circles || prompt.Agent != cell.Wiring.Last ? Call(prompt, handoff.Name) : null;
        if (prompt.FindTool("subject") is not { } tool || (prompt.HasCalled(tool.Name) && !circles)) return null;

        // A real model words its request anew in each answer.
        var parameter = tool.JsonSchema.GetProperty("properties").EnumerateObject().First().Name;
        return Call(prompt, tool.Name, (parameter, $"{prompt.Request} This is wording {cell.MessageCount}."));
    }

    private static async Task<FunctionCallContent?> FindLastCallAsync(Prompt prompt, Cell cell)
    {
        if (cell.Quirk != Quirk.WaitsAtEnd || prompt.Agent != cell.Wiring.Last) return null;
        if (cell.Wiring.IsConcurrent) await cell.UntilSubjectEndsAsync();
        return Call(prompt, "transfer", ("order", prompt.Order));
    }

    /// <summary>Ends the part of an agent. A failure never overtakes the subject, so that each run sees the same.</summary>
    private static async Task FinishAsync(Prompt prompt, Cell cell, bool fails)
    {
        if (prompt.Agent == "subject") cell.HasSubjectAnswered = true;
        if (!fails) return;

        if (cell.Wiring.IsConcurrent && prompt.Agent != "subject") await cell.UntilSubjectEndsAsync();
        if (cell.Quirk != Quirk.FailsOnce) throw Failure();

        cell.Quirk = Quirk.None;
        cell.MessageCount++;

        // An application that calls its own agent gets the exceptions of its own code at once.
        throw cell.Wiring.HasChat ? new InvalidOperationException("The model fails once.") : new IOException("The connection breaks once.");
    }

    private static PermanentTaskException Failure() => new("scripted-failure", "The model fails for good.");

    private static FunctionCallContent Call(Prompt prompt, string tool, params (string Name, object Value)[] arguments)
    {
        var values = arguments.ToDictionary(argument => argument.Name, argument => (object?)argument.Value);
        values["caller"] = prompt.Agent;
        return new FunctionCallContent(Guid.NewGuid().ToString("N"), tool, values);
    }
}
