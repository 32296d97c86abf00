using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Evaluation.Scores;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Durable.Operations;
using AgentNet.Messages;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Replays;
using AgentNet.Scores;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Replays;

/// <summary>Asks a model what a stored task has asked, and answers its calls from the recording. Nothing here can invoke a function.</summary>
internal sealed class TaskReplay(ReplayPlan plan, ReplayableAgent source, IServiceProvider services, TaskContext context)
{
    private readonly CancellationToken _stop = context.CancellationToken;
    private readonly List<ChatResponse> _answers = [];

    /// <param name="taskId">The stored id of the original.</param>
    public async Task<ReplayedTask> RunAsync(string taskId, TaskInfo original)
    {
        try
        {
            var recordings = await Recording.ReadAsync(services.GetRequiredService<StepClient>(), taskId, _stop);
            List<(IChatClient Client, ChatOptions Options, Recording Recording)> runs = [];

            // A program may choose the model or the instructions by customer.
            using (Tenant.UseTrusted(TenantId.TenantOf(taskId), original.Request.Person))
            {
                var setup = new ReplaySetup(plan, source, services);
                setup.Check(recordings);
                foreach (var run in recordings) runs.Add((setup.GetClient(run.Member), await setup.GetOptionsAsync(run.Options, original.Request, _stop), run));
            }

            foreach (var (client, options, run) in runs)
            {
                if (await AskAsync(client, options, run) is var (outcome, reason))
                    return await CompareAsync(taskId, original, recordings, (outcome, run.Member is null ? reason : $"{run.Member}: {reason}"));
            }

            return await CompareAsync(taskId, original, recordings, stopped: null);
        }
        catch (NotReplayableException refused)
        {
            return new ReplayedTask(taskId, ReplayOutcome.Skipped, refused.Message);
        }
    }

    /// <summary>Whether an exception concerns the whole replay, and not only one task.</summary>
    private static bool EndsReplay(Exception error) =>
        error is TaskPostponedException or AgentNetException { Code: "attempt-outdated" }
        || (error is PermanentTaskException { Code: not ("model-refused" or "context-exceeded" or "answer-cut-off") });

    /// <summary>A run also ends with calls whose results its model does not read, such as a handoff.</summary>
    private static bool EndsRun(ChatResponse answer, Recording recording, List<(ReplayCall Call, object? Result)> unused)
    {
        var last = Recording.CallsOf(recording.Answers[^1]).Select(Recording.ToCall).ToList();
        var calls = Recording.CallsOf(answer).Select(Recording.ToCall).ToList();

        // A model words the reason for a handoff anew each time, so only the names count.
        return calls.TrueForAll(call => last.Exists(known => known.Name == call.Name) && !unused.Exists(known => known.Call.Matches(call)));
    }

    private static ReplayAnswer Describe(IEnumerable<ChatResponse> answers, IReadOnlyList<TaskStep?> steps, IReadOnlyList<TaskScore> scores) => new(
        string.Join("\n\n", answers.Select(answer => answer.Text).Where(text => text != "")),
        [.. answers.SelectMany(Recording.CallsOf).Select(Recording.ToCall)],
        steps.Any(step => step?.Usage is null) ? null : ReplayUsage.Sum(
            [.. steps.Select(step => new ReplayUsage(step!.Usage.Tokens, step.IsUnpriced ? null : step.Usage.Cost, step.EndedAt - step.StartedAt))]),
        scores);

    /// <summary>Returns why the model has not come to an end, or null if it has. Each recorded result is used once, so this cannot go on forever.</summary>
    private async Task<(ReplayOutcome Outcome, string Reason)?> AskAsync(IChatClient client, ChatOptions options, Recording recording)
    {
        // Another model cannot verify the signatures of earlier thinking.
        List<ChatMessage> messages = [.. plan.Model is null ? recording.Messages : recording.Messages.Select(Attachments.Remove)];
        var unused = recording.Results.ToList();
        while (true)
        {
            try
            {
                _answers.Add(await SendAsync(client, messages, options));
                ModelFailure.Check(_answers[^1], mayBeEmpty: EmptyAnswers.IsEnding(_answers[^1], messages, options));
            }
            catch (Exception error) when (!EndsReplay(error) && !_stop.IsCancellationRequested)
            {
                return (ReplayOutcome.Failed, error.Message);
            }

            if (EndsRun(_answers[^1], recording, unused)) return null;

            List<AIContent> results = [];
            foreach (var call in Recording.CallsOf(_answers[^1]))
            {
                var index = unused.FindIndex(known => known.Call.Matches(Recording.ToCall(call)));
                if (index < 0) return (ReplayOutcome.UnrecordedCall, $"The model called {call.Name}, and no result is recorded for this call.");

                results.Add(new FunctionResultContent(call.CallId, unused[index].Result));
                unused.RemoveAt(index);
            }

            messages.AddRange(_answers[^1].Messages);
            messages.Add(new ChatMessage(ChatRole.Tool, results));
        }
    }

    private async Task<ChatResponse> SendAsync(IChatClient client, List<ChatMessage> messages, ChatOptions options)
    {
        try
        {
            List<ChatResponseUpdate> updates = [];
            await foreach (var update in client.GetStreamingResponseAsync([.. messages], options.Clone(), _stop))
            {
                // Some servers use a new id for each word, which would split the answer.
                update.MessageId = null;
                update.Role = ChatRole.Assistant;
                updates.Add(update);
            }

            return updates.ToChatResponse();
        }
        catch (Exception error) when (error is not PermanentTaskException && !EndsReplay(error) && !_stop.IsCancellationRequested)
        {
            // The message of a client may contain its key.
            throw ModelFailure.Of(error);
        }
    }

    private async Task<ReplayedTask> CompareAsync(string taskId, TaskInfo original, List<Recording> runs, (ReplayOutcome Outcome, string Reason)? stopped)
    {
        // Tasks are replayed one at a time, so the newest steps are those of this one.
        var own = (await services.GetRequiredService<TaskClient>().GetAsync(context.TaskId, _stop)).Steps;
        var stored = await services.GetRequiredService<ScoreClient>().GetAsync(taskId, _stop);
        var timed = runs.SelectMany(run => run.Steps).Select(name => ListedStep.FindTimed(original, name));
        var before = Describe(runs.SelectMany(run => run.Answers), [.. timed], stored);
        var after = Describe(_answers, stopped is not null || own.Count < _answers.Count ? [null] : [.. own.TakeLast(_answers.Count)], []);
        var isSame = before.Text == after.Text && ReplayReport.HaveSameCalls(before, after);
        var result = new ReplayedTask(taskId, stopped?.Outcome ?? (isSame ? ReplayOutcome.Same : ReplayOutcome.Changed), stopped?.Reason)
        {
            Question = runs[0].Messages.LastOrDefault(message => message.Role == ChatRole.User)?.Text, Original = before, Replay = after,
        };
        if (stopped is not null) return result;

        try
        {
            // An equal answer is scored once, so that the chance in a judge's answers shows no difference.
            var first = await Scorer.RunAllAsync(services, plan.Capability, runs[0].Messages, before.Text, _stop);
            var second = before.Text == after.Text ? first : await Scorer.RunAllAsync(services, plan.Capability, runs[0].Messages, after.Text, _stop);
            return result with { Original = before with { Scores = [.. first.UnionBy(stored, score => score.Name)] }, Replay = after with { Scores = second } };
        }
        catch (Exception error) when (error is not TaskPostponedException && !_stop.IsCancellationRequested)
        {
            services.GetRequiredService<ILogger<TaskReplay>>().LogWarning(error, "A score of {Capability} has failed in a replay.", plan.Capability);
            var cause = error is AgentNetException or PermanentTaskException or NotReplayableException
                ? error.Message
                : $"it threw {error.GetType().Name}. The log of the node says where.";
            return result with { Reason = $"A score has failed: {cause}" };
        }
    }
}
