using AgentNet.Messaging;
using AgentNet.Zones;

namespace AgentNet.Messages;

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class WorkOrigin
{
    /// <summary>Gives a request the person and the limits. Its own limits can only be narrower. This can be repeated.</summary>
    /// <exception cref="AgentNetException">The request asks for a capability or a region that the origin does not allow.</exception>
    internal void ApplyTo(TaskRequest request)
    {
        if (KeepsPerson && request.Person == "") request.Person = Person;

        // Approvals and budgets need questions, and no agent runs them.
        if (request.IsQuestion) return;
        if (request.Capability != DurableMessage.Capability && CapabilityList.Intersect(Only, May)?.Names.Contains(request.Capability) == false)
        {
            throw new AgentNetException(
                Problem.NotAllowed,
                $"The task that begins this work may not use '{request.Capability}'. If it needs that, submit it again with a longer list.");
        }

        request.Narrow(Only, May);
        if (RegionBinding.Inherit(request, Region) is { } conflict) throw new AgentNetException(conflict);
    }

    /// <summary>Returns what the coordinator keeps with a task. The limits are in its request already.</summary>
    internal WorkOrigin KeepWith(TaskRequest task)
    {
        // A task that an agent gives to another person is theirs, like one from a backend.
        var person = task.Person == "" || task.Person == Person ? Person : "";
        var isHidden = person != "" && (task.Person == "" || (IsHidden && !task.IsQuestion));
        return new WorkOrigin(this) { Person = person, IsHidden = isHidden, Only = null, May = null, Region = "" };
    }

    /// <summary>Removes what it has of a person.</summary>
    internal void Erase()
    {
        Person = "";
        Labels.Clear();
    }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class AttachedOrigin;
