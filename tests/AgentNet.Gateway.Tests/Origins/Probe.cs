using System.Collections.Concurrent;
using AgentNet.Groups;
using AgentNet.Messages;

namespace AgentNet.Gateway.Tests.Origins;

/// <summary>Notes what has arrived with a text.</summary>
[Agent("probe", Instances = 1, MaxConcurrency = 100, Tags = ["probes"])]
internal sealed class Probe(ConcurrentDictionary<string, Arrival> arrivals)
{
    public const string FailsFirst = "fails=first";

    public static async Task<string> NoteAsync(ConcurrentDictionary<string, Arrival> arrivals, string text, TaskContext context)
    {
        if (context.Labels.Contains(FailsFirst) && context.Request.RetryOf.Count == 0) throw new InvalidOperationException(text);

        var step = new TaskStep { Name = "model 1", Usage = new Usage { OutputTokens = 1_000_000 } };
        var allowed = await context.Budget.ReserveAsync(step);
        await context.Budget.RecordAsync(new TaskStep(step) { Usage = new Usage() });
        arrivals.TryAdd(text, new Arrival(context.Request, allowed?.OutputTokens ?? int.MaxValue, context.Untrusted));
        return text;
    }

    [Capability("probe")]
    public Task<string> ProbeAsync(string text, TaskContext context) => NoteAsync(arrivals, text, context);

    [MessageHandler(CallForBids.MessageType)]
    public Bid Quote(CallForBids call) => Bid.Offer(1);
}

/// <param name="Tokens">The number of tokens that the task could use.</param>
internal sealed record Arrival(TaskRequest Task, long Tokens, IReadOnlyList<string> Untrusted);
