using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Runs;

/// <summary>
/// Writes the answer of a run for its caller. An attempt that has the caller's context passes on its own updates, with all
/// that a transcript cannot hold. Otherwise they come from the transcript.
/// </summary>
internal sealed class RunAnswer(AIAgent agent, bool isStreamed)
{
    public const string Waits = "[This request is waiting, for example for an approval. It continues by itself.]";
    public const string IsHeld = "[This request cannot go on until the operators of this service have looked at it.]";

    private readonly Lock _lock = new();
    private AnswerCursor _cursor = null!;
    private int _passed;

    // The attempt that passes on its updates, and whether it has come to the end of its answer.
    private object? _attempt;
    private bool _isWhole;

    public UpdatePipe Pipe { get; } = new();

    public RunPosition Position => _cursor.Position;

    public void Begin(RunPosition position) => _cursor = new AnswerCursor(position, Pipe);

    public void BeginAttempt(object attempt)
    {
        lock (_lock)
        {
            _attempt = attempt;
            _isWhole = false;
            _cursor.Restart();
        }
    }

    /// <summary>Returns when the caller has handled the update. So a tool never runs at the same time as the caller's loop.</summary>
    public Task AddAsync(object attempt, string member, AgentResponseUpdate update)
    {
        lock (_lock)
            if (attempt == _attempt) _cursor.Add(member, update);
        return Pipe.WaitForReaderAsync();
    }

    public void EndAttempt(object attempt)
    {
        lock (_lock) _isWhole |= attempt == _attempt;
    }

    /// <summary>Passes on what is new in the transcript, unless an attempt does so.</summary>
    public void Follow(TranscriptUpdates transcript, ExchangeUpdate last)
    {
        lock (_lock)
        {
            var hasMoved = last is Ended { State: ExchangeState.Completed } && _attempt is not null && !_isWhole;
            if (hasMoved || (last is StepRetracted && _attempt is null))
            {
                _attempt = null;
                _passed = 0;
                _cursor.Restart();
            }

            if (_attempt is not null || !(isStreamed || last is Ended or Paused)) return;
            for (; _passed < transcript.All.Count; _passed++) _cursor.Add(transcript.All[_passed].Member, transcript.All[_passed].Update);
        }
    }

    /// <summary>Writes the last text of a completed run.</summary>
    public void Complete()
    {
        lock (_lock) _cursor.Complete();
    }

    /// <summary>Writes the last update of a completed run, which has no continuation token.</summary>
    public void End(Ended ended)
    {
        var last = new ChatResponseUpdate { ConversationId = ended.Outcome?.ConversationId };
        if (!_isWhole)
        {
            var input = Math.Max(0, (ended.Usage.InputTokenCount ?? 0) - Position.InputTokens);
            var output = Math.Max(0, (ended.Usage.OutputTokenCount ?? 0) - Position.OutputTokens);
            last.Contents.Add(new UsageContent(new() { InputTokenCount = input, OutputTokenCount = output, TotalTokenCount = input + output }));
            last.FinishReason = ended.Outcome?.FinishReason ?? (ended.IsCutOff ? ChatFinishReason.Length : ChatFinishReason.Stop);
            last.ModelId = ended.Outcome?.ModelId;
            last.ResponseId = Position.TaskId;
        }

        Pipe.Write(new AgentResponseUpdate(last) { AgentId = agent.Id });
    }

    /// <summary>Ends the call with the approvals that its user is asked for, or else with a notice and the token.</summary>
    /// <param name="isJson">Whether a notice would break the answer.</param>
    public void Pause(Paused paused, bool isJson)
    {
        lock (_lock)
        {
            // The attempt has ended, but members of a team may outlive it.
            _attempt = this;
            var contents = CallerApprovals.ToRequests(paused, Position);
            var token = contents.Count > 0 ? null : (Position with { HasNotice = true }).ToToken();
            if (contents.Count == 0 && !isJson && !Position.HasNotice)
            {
                var own = paused.Questions.Select(open => open.Question).FirstOrDefault(question => question.Addressee == Addressee.Person);
                contents.Add(WaitingNotices.Create(own?.Text ?? (paused.IsHeld ? IsHeld : Waits), Position.TaskId));
            }

            Pipe.Write(new AgentResponseUpdate(ChatRole.Assistant, contents)
            {
                AgentId = agent.Id, AuthorName = agent.Name, MessageId = $"{Guid.NewGuid():n}", ResponseId = Position.TaskId, ContinuationToken = token,
            });
        }
    }
}
