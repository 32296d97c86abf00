using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Updates;

/// <summary>
/// The shapes that an agent has had during one answer. A replay takes the same way only through the same shape, so each
/// change begins a new generation of runs. A single agent that stays one notes nothing.
/// </summary>
internal sealed class AnswerShapes
{
    private const string Note = "shape";
    private const string Unknown = "unknown";
    private const string Refused = " with a refused session";

    private readonly TaskHistory _history;
    private readonly string _present;
    private readonly List<string> _shapes;
    private readonly TaskModels _models;
    private bool _isAssumed;

    public AnswerShapes(TeamMembers members, TaskContext context)
    {
        _history = context.TaskHistory;
        _models = context.Models;
        _present = members.Shape;
        _shapes = _history.FindNotes(Note);
        if (_shapes is [] && HasChangedWithoutNote(members, context)) Add(Unknown);
        _isAssumed = _shapes is [] && _present != "" && _history.MayHaveRunBefore;
        if (_shapes is [.., var last] ? last != _present && last != _present + Refused : _present != "") Add(_present);
    }

    /// <summary>The number of changes so far.</summary>
    public int Generation => Math.Max(0, _shapes.Count - 1);

    /// <summary>Whether the framework has refused the session of the conversation for the present shape.</summary>
    public bool IsSessionRefused => _shapes is [.., var last] && last == _present + Refused;

    /// <summary>Begins a new generation, since a team may take another way without its session.</summary>
    public void NoteRefusedSession() => Add(_present + Refused);

    /// <summary>Begins a new generation, since the present one cannot be replayed.</summary>
    public void NoteMovedTool() => Add(_shapes[^1]);

    /// <summary>
    /// Ends the attempt if a team whose earlier shape is unknown has left out stored work, so that the next one hands the
    /// answer over. Called before a new request, and at the end of the answer.
    /// </summary>
    public void CheckWay()
    {
        if (!_isAssumed || !_models.Names.HasLeftOutDirect || !Interlocked.Exchange(ref _isAssumed, false)) return;

        Add(_present);
        _models.Fail(new TaskPostponedException(TimeSpan.Zero, "An update has changed the team, which now takes the answer over."));
        _models.ThrowIfFailed();
    }

    /// <summary>Judges by the stored work whether it is that of another shape. Single agents and earlier releases note none.</summary>
    private static bool HasChangedWithoutNote(TeamMembers members, TaskContext context)
    {
        var history = context.TaskHistory;
        if (!history.MayHaveRunBefore) return false;
        if (members.Shape == "" && history.HasValue(Slots.OfStep(Slots.TeamSessionStep))) return true;

        var runsItself = members.ByName.Values.First() is not NetworkAgent and var agent && agent.GetService<WorkflowAgentMetadata>() is null;
        return context.Models.Names.ListDirect(generation: 0).Exists(run => !(run.Member == "" ? runsItself : IsLocal(run.Member)))
            || (members.Shape != "" && history.ListUnreachedCalls().Exists(call => IsLocal(call.Begun.Name)));

        bool IsLocal(string name) => members.ByName.GetValueOrDefault(name) is not (null or NetworkAgent);
    }

    private void Add(string shape)
    {
        _shapes.Add(shape);
        _history.AddNote(Note, shape);
    }
}
