using AgentNet.AI.Inspection;
using AgentNet.Cli.Output;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>Prints the steps of a task with their content.</summary>
internal static class StepOutput
{
    private const int MaxTextLength = 2000;
    private const int LabelWidth = 14;

    public static async Task<int> PrintAllAsync(CommandContext context, string path)
    {
        var page = await context.GetAsync<StepPage>($"{path}/steps");
        while (page.NextPageToken is { } token)
        {
            var next = await context.GetAsync<StepPage>($"{path}/steps", ("pageToken", token));
            page = next with { Steps = [.. page.Steps, .. next.Steps] };
        }

        context.Print(page, () =>
        {
            foreach (var step in page.Steps)
            {
                if (Print(context, step, MaxTextLength)) PrintText(context, "all of it", $"agentnet task {page.TaskId} --step {step.Number}");
                context.Out.WriteLine();
            }

            foreach (var attempt in page.Attempts)
            {
                PrintTitle(context, $"attempt {attempt.Number}", attempt.State, attempt.AgentId, attempt.Version is null ? null : $"version {attempt.Version}");
                if (attempt.Failure is { } failure) PrintText(context, attempt.State == "paused" ? "reason" : "failure", StepText.Describe(failure));
            }

            if (page.Attempts.Count == 0 && page.Steps.Count == 0) context.Tell("No agent has begun this task.");
            else if (page.Steps.Count == 0) context.Tell("The task has no steps. If its code calls a model itself, --timeline lists those requests.");
        });
        if (!page.IsRecording) context.Tell(StepText.RecordingIsOff);
        return ExitCode.Done;
    }

    public static async Task<int> PrintOneAsync(CommandContext context, string path, string nameOrNumber)
    {
        if (nameOrNumber.Trim() is "" or "." or "..") throw new AgentNetException("invalid-request", "Name the step by its number: agentnet task ID --step 2");

        var step = await context.GetAsync<StepDetails>($"{path}/steps/{Uri.EscapeDataString(nameOrNumber)}");
        context.Print(step, () => Print(context, step, maxLength: null));
        return ExitCode.Done;
    }

    /// <summary>Returns whether anything was cut.</summary>
    private static bool Print(CommandContext context, StepDetails step, int? maxLength)
    {
        PrintTitle(
            context,
            $"{step.Number}. {StepText.TitleOf(step)}",
            step.State,
            step.EndedAt - step.StartedAt is { } time ? Format.Duration(time.TotalMilliseconds) : null,
            step.Attempt > 1 ? $"attempt {step.Attempt}" : null,
            step.InstructionsHash is null ? null : $"instructions {step.InstructionsHash}",
            step.TaskId is null ? null : $"task {step.TaskId}");
        var (lines, isCut) = StepText.Describe(step, maxLength);
        foreach (var (label, text) in lines) PrintText(context, label, text);
        return isCut;
    }

    private static void PrintTitle(CommandContext context, string title, params string?[] facts) =>
        context.Out.WriteLine(SafeText.OfLine($"{title} ({string.Join(", ", facts.OfType<string>())})"));

    /// <summary>Indents all lines of a text, so that none can pass for a label or another step.</summary>
    public static void PrintText(CommandContext context, string label, string text)
    {
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n').Index())
            context.Out.WriteLine($"  {(index == 0 ? SafeText.OfLine(label) : ""),-(LabelWidth - 1)} {SafeText.Of(line)}".TrimEnd());
    }
}
