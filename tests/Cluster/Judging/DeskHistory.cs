using System.Collections.Concurrent;

namespace ClusterTests.Judging;

/// <summary>What the customers and the manager of a desk have seen, and the rules for it.</summary>
internal sealed class DeskHistory
{
    private readonly HashSet<int> _runningAtKill = [];

    public ConcurrentQueue<Message> Messages { get; } = [];

    /// <summary>The job of each question in the inbox.</summary>
    public ConcurrentQueue<int> Questions { get; } = [];

    public ConcurrentDictionary<int, Decision> Decisions { get; } = [];

    public Message Add(string customer, string word, List<Job> jobs)
    {
        var answered = Messages.Where(earlier => earlier.Customer == customer && earlier.Answer is not null);
        var message = new Message(customer, word, jobs, [.. answered.Select(earlier => earlier.Word), word]);
        Messages.Enqueue(message);
        return message;
    }

    /// <summary>Notes the jobs whose results a killed process may not have stored: in each open answer the last one, if that process has done it.</summary>
    public void NoteKill(int processId, ILookup<int, (int Release, int ProcessId)> effects)
    {
        foreach (var message in Messages.Where(message => message.Answer is null))
        {
            var last = message.Jobs.FindLast(job => effects.Contains(job.Number) || Questions.Contains(job.Number));
            if (last is not null && effects[last.Number].Any(effect => effect.ProcessId == processId)) _runningAtKill.Add(last.Number);
        }
    }

    /// <summary>Returns the mistakes.</summary>
    public IEnumerable<string> Judge(ILookup<int, (int Release, int ProcessId)> effects)
    {
        foreach (var message in Messages)
        {
            var name = $"{message.Word} of {message.Customer}";
            if (message.Answer is not { } answer) yield return $"{name} has no answer";
            else if (message.WordsOfThread.Find(word => !answer.Contains($" {word} ")) is { } lost) yield return $"the answer to {name} lacks {lost}: {answer}";

            foreach (var job in message.Jobs)
            {
                if (FindMistake(job, effects[job.Number].Count(), hasEnded: message.Answer is not null) is { } mistake)
                    yield return $"{job.Tool}:{job.Number} in {name} {mistake}. Its effects: {string.Join(", ", effects[job.Number])}";
            }
        }
    }

    private string? FindMistake(Job job, int effects, bool hasEnded)
    {
        var decision = Decisions.GetValueOrDefault(job.Number);
        var isAllowed = !job.NeedsApproval || decision is { IsApproved: true, WasDoneBefore: false };
        if (effects > 0 && !isAllowed) return "was done without its approval";
        if (effects > (_runningAtKill.Contains(job.Number) ? 2 : 1)) return $"was done {effects} times";
        if (Questions.Count(asked => asked == job.Number) > 1) return "was asked for twice";
        if (hasEnded && job.NeedsApproval && decision is null) return "has never reached the manager";
        return hasEnded && isAllowed && effects == 0 ? "was not done" : null;
    }

    /// <param name="Word">Its first word, and the id of its task.</param>
    /// <param name="WordsOfThread">The words that the answer must repeat: its own, and those that were answered before it was sent.</param>
    internal sealed record Message(string Customer, string Word, List<Job> Jobs, List<string> WordsOfThread)
    {
        /// <summary>The result of its task, or the problem. Null while the task is open.</summary>
        public string? Answer { get; set; }
    }

    internal sealed record Job(int Number, string Tool, bool NeedsApproval);

    internal sealed record Decision(bool IsApproved, bool WasDoneBefore);
}
