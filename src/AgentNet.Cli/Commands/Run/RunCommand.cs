using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Common;
using AgentNet.Gateway.Tasks;
using AgentNet.Gateway.Workflows;
using AgentNet.Messages;
using AgentNet.Workflows;

namespace AgentNet.Cli.Commands.Run;

/// <summary>
/// Runs a workflow to its end. The id of a run is a hash of the workflow, its inputs and the contents of their files, so the same
/// command resumes a run that was interrupted.
/// </summary>
internal static class RunCommand
{
    private static readonly Argument<string> Workflow = new("WORKFLOW") { Description = $"{string.Join(", ", ReadyWorkflows.Names)}, or a YAML or JSON file" };
    private static readonly Option<string?> Input = new("--input") { HelpName = "DIR", Description = "The folder of documents" };
    private static readonly Option<string?> Output = new("--out") { HelpName = "FILE", Description = "The file for the report" };
    private static readonly Option<string[]> Question = new("--question") { HelpName = "TEXT", Description = "A question to answer from the documents; may be repeated" };
    private static readonly Option<string[]> With = new("--with") { HelpName = "NAME=VALUE", Description = "Any other input of the workflow; may be repeated" };
    private static readonly Option<string[]> Only = OnlyOption.Create();
    private static readonly Option<string?> Region = RegionOption.Create();
    private static readonly StartOptions Start = new();
    private static readonly Option<bool> New = new("--new") { Description = "Start a new run, even if the same one was run before" };
    private static readonly Option<bool> Retry = new("--retry") { Description = "Continue the run if it has failed; its finished stages are not done again" };
    private static readonly Option<string?> From = new("--from") { HelpName = "STAGE", Description = "With --retry: repeat this stage and its dependants" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "With --retry: do not ask before finished stages are done again" };

    public static CliCommand Create()
    {
        var command = new CliCommand("run", "Runs a workflow; the same command again resumes it", "agentnet run corpus-report --input documents --out report.md")
        {
            Workflow, Input, Output, Question, With, Only, Region, New, Retry, From, Yes, Start.All,
        };
        command.Validators.Add(typed =>
        {
            if (typed.GetValue(Retry) && typed.GetValue(New)) typed.AddError("--retry continues the earlier run, and --new starts another. Use one of them.");
            if (!typed.GetValue(Retry) && typed.GetResult(From) is not null) typed.AddError("--from is for a run that has failed. Add --retry.");
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context)
    {
        var name = context.Get(Workflow);
        var definition = ReadyWorkflows.Names.Contains(name) ? null : ReadFile(name);
        var workflow = definition is null ? ReadyWorkflows.Find(name)! : WorkflowFile.Parse(definition, name);
        var inputs = new RunInputs(workflow, ReadInputs(context), Environment.CurrentDirectory);
        var only = OnlyOption.Read(context, Only);
        var start = Start.Read(context);
        var region = context.Get(Region);
        var limits = $"{(only is null ? null : $"only {string.Join(',', only)}")}{(region is null ? null : $" in {region}")}";
        var id = inputs.GetRunId($"{(context.Get(New) ? Guid.NewGuid() : null)}{limits}", context.CancellationToken);

        await using var node = new RunNode(context, workflow, inputs, id)
        {
            Retry = context.Get(Retry) ? new RetryBody(context.Get(From), Confirm: context.Get(Yes)) : null,
        };
        try
        {
            var body = new WorkflowBody(definition is null ? name : null, definition, inputs.Values, id) { Only = only, StartAt = start, Region = region };
            var run = await node.RunAsync(body);
            var exitCode = await PrintEndAsync(context, run);
            if (run.State != TaskState.Completed && !context.WantsJson && AdviseRetry(context, node, run) is { } advice) context.Tell(advice);
            return exitCode;
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted", node.IsOwn
                ? "The same command continues the run."
                : $"The run continues on its node. Cancel it with: agentnet task {node.RunId} --cancel");
        }
    }

    /// <summary>A temporary node ends with the command, so `agentnet retry` would find none. And with --new, the same command is another run.</summary>
    private static string? AdviseRetry(CommandContext context, RunNode node, RunResource run) => (node.IsOwn, context.Get(New)) switch
    {
        (true, true) => null,
        (true, false) => "The same command with --retry continues the run, and keeps its finished stages.",
        (false, true) => $"Continue the run, and keep its finished stages, with: agentnet retry {run.Id}",
        (false, false) => $"The same command with --retry continues the run, and keeps its finished stages. So does: agentnet retry {run.Id}",
    };

    private static string ReadFile(string name) => File.Exists(name)
        ? File.ReadAllText(name)
        : throw new AgentNetException("unknown-workflow", $"'{name}' is neither a file nor one of the workflows that come with agentnet: {string.Join(", ", ReadyWorkflows.Names)}.");

    private static Dictionary<string, JsonNode?> ReadInputs(CommandContext context)
    {
        var inputs = new Dictionary<string, JsonNode?>();
        foreach (var input in context.Get(With) ?? [])
        {
            if (input.Split('=', 2) is not [var name, var value]) throw new AgentNetException("invalid-input", $"'--with {input}' has no value. Write --with NAME=VALUE.");
            inputs[name] = value;
        }

        if (context.Get(Input) is { } folder) inputs["input"] = folder;
        if (context.Get(Output) is { } report) inputs["report"] = report;
        if (context.Get(Question) is { Length: > 0 } questions) inputs["question"] = new JsonArray([.. questions.Select(question => (JsonNode)question)]);
        return inputs;
    }

    private static async Task<int> PrintEndAsync(CommandContext context, RunResource run)
    {
        // Stages that failed only because another one did have no failed tasks, and are not listed.
        var failed = run.Stages.Where(stage => stage.Failed > 0).ToList();
        var result = run.ResultPath is null ? [] : await context.GetContentAsync(run.ResultPath);
        context.Print(run, () =>
        {
            foreach (var stage in failed) context.Tell($"{stage.Name ?? stage.Id}: {stage.Failed} of {stage.Total} failed. {stage.Problem?.Message} ({stage.Problem?.Code})");
            if (run.State == TaskState.Completed) context.Out.WriteLine(PlaceOf(result) ?? Format.Result(result));
            else if (failed.Count == 0) context.Tell($"{run.Problem?.Message} ({run.Problem?.Code})");
        });
        return run.State != TaskState.Completed ? ExitCode.Failed : failed.Count > 0 ? ExitCode.Partial : ExitCode.Done;
    }

    /// <summary>Returns the path of the report, if the run has written one.</summary>
    private static string? PlaceOf(byte[] result) =>
        JsonNode.Parse(result) is JsonObject fields && fields["report"] is JsonValue report && report.GetValueKind() == JsonValueKind.String ? report.GetValue<string>() : null;
}
