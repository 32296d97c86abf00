using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// Tells programs of questions. Each event is written together with the change that it reports, and nothing waits for a question
/// in between, so its tree can leave memory. See docs/durable/approvals.md.
/// </summary>
public sealed partial class TaskQueue
{
    private List<(TaskInfo Question, string Type)> _unreported = [];

    /// <summary>Whether the registry has been read. Until then, it is unknown which programs handle questions.</summary>
    internal Func<bool> KnowsAgents { get; init; } = () => true;

    internal bool HasUnreportedQuestions => _unreported.Count > 0;

    /// <summary>Whether the decisions must not be written yet, since their events would be missing.</summary>
    internal bool WaitsForAgents => HasUnreportedQuestions && !KnowsAgents();

    /// <summary>Submits the events of the questions that were asked or have ended since the last call.</summary>
    internal void ReportQuestions()
    {
        if (!HasUnreportedQuestions) return;

        var pools = agents().Offering(QuestionEvents.Asked).Where(agent => !agent.IsWorker).Select(agent => agent.Name).Distinct().ToList();
        foreach (var (question, type) in Take(ref _unreported))
            foreach (var pool in pools) SubmitEvent(type, question, pool);
    }

    private void NoteEndOfQuestion(OpenTask question)
    {
        var wasAsked = question is { OpenDependencies: 0, Info.Problem: not { Code: "dependency-failed" or "dependency-skipped" } };
        if (wasAsked) _unreported.Add((question.Info, QuestionEvents.Ended));
    }

    private void SubmitEvent(string type, TaskInfo question, string pool)
    {
        var request = QuestionEvents.Create(type, question, pool, Now);
        if (_open.ContainsKey(request.Id)) return;

        if (type == QuestionEvents.Ended)
        {
            // A dependency is not deleted while it is needed.
            request.Dependencies.Add(question.Request.Id);
            if (QuestionEvents.IdOf(QuestionEvents.Asked, question, pool) is var asked && _open.ContainsKey(asked)) request.Dependencies.Add(asked);
        }

        // The event is forgotten with the person of the question, who does not see it.
        var origin = question is { Owner: "", Untrusted: null }
            ? null
            : new WorkOrigin { Person = question.Owner, IsHidden = question.Owner != "", Untrusted = question.Untrusted };
        Decide(request.Id, null, new TaskEvent { Submitted = request, Origin = origin });
        StartNew(_open[request.Id], []);
    }
}
