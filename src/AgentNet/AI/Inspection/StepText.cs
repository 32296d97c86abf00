using System.Text.Encodings.Web;
using AgentNet.Messages;

namespace AgentNet.AI.Inspection;

/// <summary>Turns a step into labelled texts, for the command and the dashboard. The texts are those of users, and are not escaped.</summary>
internal static class StepText
{
    public const string RecordingIsOff = "Prompts and stack traces are not recorded, since AgentNet:Tasks:RecordSteps is false.";

    private const int ShownMessages = 10;

    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="maxLength">Cuts each text, and leaves out older messages and the schemas of tools. Null for everything.</param>
    public static (List<(string Label, string Text)> Lines, bool IsCut) Describe(StepDetails step, int? maxLength)
    {
        var lines = new List<(string Label, string Text)>();
        var isCut = false;
        if (step.Note is { } note) lines.Add(("note", note));
        if (step.Prompt is { } prompt)
        {
            if (prompt.Extends is { } earlier) lines.Add(("prompt", $"that of step {earlier}, and then:"));
            if (prompt.Instructions is { } instructions) lines.Add(("instructions", instructions));
            if (prompt.Tools is { ValueKind: JsonValueKind.Array } tools)
                lines.Add(("tools", maxLength is null ? string.Join('\n', tools.EnumerateArray().Select(Write)) : NamesOf(tools)));
            if (prompt.Options is { } options) lines.Add(("options", Write(options)));

            var skipped = maxLength is null ? 0 : Math.Max(0, prompt.Messages.Count - ShownMessages);
            isCut = skipped > 0;
            if (isCut) lines.Add(("messages", $"[{skipped:N0} earlier ones]"));
            lines.AddRange(prompt.Messages.Skip(skipped).Select(message => (message.TextOf("role") ?? "message", DescribeMessage(message))));
        }

        if (step.Input is { } input) lines.Add((step.Kind == ListedStep.Function ? "arguments" : "input", Write(input)));
        foreach (var failure in step.Failures ?? [])
        {
            if (failure.Answer is { } rejected) lines.Add(("rejected", DescribeAnswer(rejected)));
            lines.Add(("failure", Describe(failure)));
        }

        if (step.Result is { } result) lines.Add(step.Kind == ListedStep.Model ? ("answer", DescribeAnswer(result)) : ("result", Write(result)));
        isCut |= lines.Exists(line => line.Text.Length > maxLength);
        return (lines.ConvertAll(line => (line.Label, Cut(line.Text, maxLength ?? int.MaxValue))), isCut);
    }

    /// <summary>Most stack traces begin with the message.</summary>
    public static string Describe(StepFailure failure) =>
        failure.Stack is not { } stack ? failure.Message : stack.Contains(failure.Message, StringComparison.Ordinal) ? stack : $"{failure.Message}\n{stack}";

    /// <summary>Returns "function look-up" or "cashier/model 2: llama3.2".</summary>
    public static string TitleOf(StepDetails step) => step.Kind switch
    {
        ListedStep.Model => step.What is null ? step.Name : $"{step.Name}: {step.What}",
        ListedStep.Function => step.What is null ? step.Name : $"{ListedStep.RunOf(step.Name)}{step.Kind} {step.What}",
        _ => $"{step.Kind} {step.Name}",
    };

    /// <summary>Returns a remark for a sum over the steps that a task lists, if it may have had more.</summary>
    public static string DescribeLimit(int listed) => listed < TaskStep.MaxListed ? "" : $" (in the newest {TaskStep.MaxListed} steps)";

    private static string Cut(string text, int length)
    {
        if (text.Length <= length) return text;

        if (char.IsHighSurrogate(text[length - 1])) length--;
        return $"{text[..length]}… [{text.Length - length:N0} more characters]";
    }

    private static string NamesOf(JsonElement tools) => string.Join(", ", tools.EnumerateArray().Select(tool => tool.TextOf("name")));

    private static string DescribeAnswer(JsonElement answer) =>
        answer.Find("messages") is null ? Write(answer) : string.Join('\n', answer.ItemsOf("messages").Select(DescribeMessage));

    private static string DescribeMessage(JsonElement message) =>
        message.Find("contents") is null ? Write(message) : string.Join('\n', message.ItemsOf("contents").Select(DescribeContent));

    private static string? DescribeContent(JsonElement content) => content.TextOf("$type") switch
    {
        "text" => content.TextOf("text"),
        "reasoning" => $"[thinks] {content.TextOf("text")}",
        "functionCall" => $"[calls {content.TextOf("name")}] {(content.Find("arguments") is { } arguments ? Write(arguments) : "")}",
        "functionResult" => content.Find("result") is { } result ? Write(result) : "null",
        "hostedFile" => $"[file {content.TextOf("name") ?? content.TextOf("fileId")}, {content.TextOf("mediaType")}]",
        _ => Write(content),
    };

    private static string Write(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : JsonSerializer.Serialize(value, Json);
}
