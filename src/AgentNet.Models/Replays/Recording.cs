using System.Text.Json;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using AgentNet.ReadyAgents.Replays;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Replays;

/// <summary>What a model was first asked in one run of an agent, what it answered, and the results of its calls as it read them.</summary>
/// <param name="Steps">The names of the steps with its answers.</param>
internal sealed record Recording(
    IReadOnlyList<ChatMessage> Messages,
    ChatOptions Options,
    IReadOnlyList<string> Steps,
    IReadOnlyList<ChatResponse> Answers,
    IReadOnlyList<(ReplayCall Call, object? Result)> Results)
{
    /// <summary>The member of a team, perhaps with the number of its run. Null for the hosted agent itself.</summary>
    public string? Member { get; private init; }

    /// <summary>Returns the runs of a task, in the order of their first answers.</summary>
    /// <exception cref="NotReplayableException">The task cannot be replayed.</exception>
    public static async Task<List<Recording>> ReadAsync(StepClient client, string taskId, CancellationToken cancellationToken)
    {
        var steps = new OrderedDictionary<int, StepDetails>();
        for (var after = "0"; after is not null;)
        {
            var page = await client.ListAsync(taskId, long.Parse(after, null), int.MaxValue, _ => true, cancellationToken);
            foreach (var step in page.Steps.Where(step => step.Kind == ListedStep.Model))
            {
                steps[step.Number] = step.Prompt?.Extends is { } number && steps[number].Prompt is { } earlier
                    ? step with { Prompt = earlier with { Messages = [.. earlier.Messages, .. step.Prompt.Messages] } }
                    : step;
            }

            after = page.NextPageToken;
        }

        var runs = steps.Values.Where(step => step.Result is not null).GroupBy(step => ListedStep.RunOf(step.Name)).ToList();
        if (runs.Count == 0) throw new NotReplayableException("It has no recorded request to a model.");

        // What functions and context providers have asked a model is a part of their recorded results, and of the recorded prompts.
        runs.RemoveAll(run => run.Key.Split('/').Any(place => ListedStep.KindOf(place) == ListedStep.Function) || IsNumbered(NameOf(run.Key), "request"));
        if (runs.Count == 0) throw new NotReplayableException("Its code has asked a model without an agent, and is not run.");

        return runs.ConvertAll(run => Of([.. run]) with
        {
            Member = run.First().Member ?? (run.Key == "" || IsNumbered(NameOf(run.Key), "run") ? null : NameOf(run.Key)),
        });
    }

    /// <summary>Whether a run is named after something with a count, as "cashier 2" is.</summary>
    public static bool IsNumbered(string run, string name) => run.StartsWith($"{name} ", StringComparison.Ordinal) && int.TryParse(run[name.Length..], out _);

    public static IEnumerable<FunctionCallContent> CallsOf(ChatResponse answer) => ContentsOf(answer.Messages).OfType<FunctionCallContent>();

    public static ReplayCall ToCall(FunctionCallContent call) =>
        new(call.Name, JsonSerializer.SerializeToElement(call.Arguments ?? new Dictionary<string, object?>(), ChatInput.Json));

    public static NotReplayableException RefuseHosted(string? tool) => new($"It has the tool '{tool}', which the provider of the model would run.");

    private static string NameOf(string prefix) => prefix.TrimEnd('/').Split('/')[^1];

    private static Recording Of(List<StepDetails> steps)
    {
        if (steps.Find(step => step.Prompt is null) is { } lacking) throw new NotReplayableException(lacking.Note!);

        var messages = steps[0].Prompt!.Messages.Select(Read<ChatMessage>).ToList();
        var answers = steps.ConvertAll(step => Read<ChatResponse>(step.Result!.Value));
        if (ContentsOf(messages).Any(ModelFiles.IsRecordedFile)) throw new NotReplayableException("Its prompt has files.");
        if (answers.Exists(answer => ContentsOf(answer.Messages).Any(content => content is FunctionResultContent)))
            throw new NotReplayableException("The client of its model has run a function itself.");

        var results = steps.Skip(1).SelectMany((next, index) => ReadResults(answers[index], next.Prompt!));
        return new Recording(messages, ReadOptions(steps[0].Prompt!), steps.ConvertAll(step => step.Name), answers, [.. results]);
    }

    private static IEnumerable<AIContent> ContentsOf(IEnumerable<ChatMessage> messages) => messages.SelectMany(message => message.Contents);

    private static T Read<T>(JsonElement json)
    {
        try
        {
            return json.Deserialize<T>(ChatInput.Json)!;
        }
        catch (JsonException)
        {
            throw new NotReplayableException("Its record has content that cannot be read back.");
        }
    }

    private static ChatOptions ReadOptions(StepPrompt prompt)
    {
        var options = prompt.Options is { } recorded ? Read<ChatOptions>(recorded) : new ChatOptions();
        if (options.ConversationId is not null) throw new NotReplayableException("The provider of the model keeps its history, which a replay would change.");

        options.Instructions = prompt.Instructions;
        options.Tools = prompt.Tools?.EnumerateArray().Select(AITool (tool) => AIFunctionFactory.CreateDeclaration(
            tool.TextOf("name")!, tool.TextOf("description"), tool.Find("parameters") ?? throw RefuseHosted(tool.TextOf("name")))).ToList();
        return options;
    }

    /// <summary>The next prompt ends with the results of all calls, whether they were functions, sub-tasks, questions or refusals.</summary>
    private static IEnumerable<(ReplayCall Call, object? Result)> ReadResults(ChatResponse answer, StepPrompt next)
    {
        var last = next.Messages.Reverse().Select(Read<ChatMessage>).TakeWhile(message => message.Role == ChatRole.Tool).Reverse();
        var results = ContentsOf(last).OfType<FunctionResultContent>().ToList();
        if (results.Count == 0) throw new NotReplayableException("A later message has steered its answer.");
        if (results.Exists(ModelFiles.IsRecordedFile)) throw new NotReplayableException("A tool has returned files.");

        foreach (var call in CallsOf(answer))
        {
            // Some servers give all calls the same id.
            if (results.Find(result => result.CallId == call.CallId) is not { } found) continue;

            results.Remove(found);
            yield return (ToCall(call), found.Result is JsonElement { ValueKind: JsonValueKind.String } text ? text.GetString() : found.Result);
        }
    }
}
