using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.Tasks.Client;

/// <summary>Sends submissions to the coordinator. Those of the same moment share one message.</summary>
internal sealed class SubmissionSender
{
    private readonly IRequiredActor<Coordinator> _coordinator;
    private readonly Gatherer<Submission> _waiting;

    public SubmissionSender(IRequiredActor<Coordinator> coordinator)
    {
        _coordinator = coordinator;
        _waiting = new(SendAll);
    }

    /// <returns>The answer, which can be a <see cref="Problem"/>.</returns>
    public Task<object> SendAsync(SubmitTasks tasks, int size)
    {
        var submission = new Submission(tasks, size);
        _waiting.Add(submission);
        return submission.Task;
    }

    private void SendAll(List<Submission> together)
    {
        foreach (var part in Frame.Divide(together, submission => submission.Size)) _ = SendAsync(part);
    }

    private async Task SendAsync(List<Submission> together)
    {
        try
        {
            var answer = await _coordinator.ActorRef.SendToSingletonAsync(
                together is [var single] ? single.Tasks : new SubmitMany { Submissions = { together.Select(submission => submission.Tasks) } },
                together.Sum(submission => submission.Size),
                CancellationToken.None);
            for (var index = 0; index < together.Count; index++)
                together[index].SetResult(answer is ManySubmitted { Answers: var answers } ? answers[index].Accepted ?? (object)answers[index].Refusal : answer);
        }
        catch (Exception error)
        {
            foreach (var submission in together) submission.SetException(error);
        }
    }

    private sealed class Submission(SubmitTasks tasks, int size) : TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public SubmitTasks Tasks => tasks;

        public int Size => size;
    }
}
