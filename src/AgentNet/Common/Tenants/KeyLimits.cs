using AgentNet.Messages;

namespace AgentNet.Common.Tenants;

/// <summary>What the client of the current request may read and answer. See docs/security.md.</summary>
/// <param name="client">Empty for a key without a name.</param>
/// <param name="capabilities">Null for all.</param>
/// <param name="roles">The roles for which it answers; null for all.</param>
/// <param name="warn">Set with earlier defaults, which allow everything. It gets what the newest ones would refuse.</param>
internal sealed class KeyLimits(string client, IReadOnlySet<string>? capabilities, IReadOnlyList<string>? roles, Action<string>? warn)
{
    public string Client => client;

    public bool HasCapabilities => capabilities is not null;

    /// <summary>Whether some results are hidden from the client.</summary>
    public bool HidesResults => capabilities is not null && warn is null;

    /// <summary>Whether a task is for one of these capabilities, or a part of work that could use no others.</summary>
    public static bool Covers(IReadOnlyCollection<string> capabilities, TaskRequest task) => (!task.IsQuestion && capabilities.Contains(task.Capability))
        || task.May?.Names.All(name => name == Tasks.OpenTask.QuestionCapability || capabilities.Contains(name)) == true;

    public bool MayRead(TaskRequest task) => Permit(IsOwn(task), "reads the results of other capabilities");

    /// <param name="asking">Null if no task has asked the question.</param>
    public bool MaySeeQuestion(TaskRequest question, TaskRequest? asking) =>
        Permit(IsOwn(question) || (asking is not null && IsOwn(asking)), "sees the questions of other capabilities");

    public bool MaySeeDeadLetter(AgentMessage message) =>
        Permit(capabilities?.Contains(message.Type) != false || (client != "" && message.Client == client), "reads the dead letters of others");

    public void RequireResult(TaskRequest task)
    {
        if (!MayRead(task)) throw Refuse($"may not read the results of '{task.Capability}'. Gateway:Clients:{client}:May lists what it may.");
    }

    /// <param name="action">Such as "list decisions".</param>
    public void RequireAllCapabilities(string action)
    {
        if (!Permit(capabilities is null, $"can {action}")) throw Refuse($"has a list May, so it cannot {action}. Use a client without that list.");
    }

    public void RequireAddressee(string addressee)
    {
        if (roles is null || !addressee.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal)) return;

        var role = addressee[TaskRequest.ToRole.Length..];
        if (!Permit(roles.Contains(role), $"answers for the role '{role}'"))
            throw Refuse($"may not answer for the role '{role}', and the question stays open. Add the role to Gateway:Clients:{client}:AnswersFor.");
    }

    private bool IsOwn(TaskRequest task) => capabilities is null || (client != "" && task.Client == client) || Covers(capabilities, task);

    private bool Permit(bool isAllowed, string deed)
    {
        if (!isAllowed) warn?.Invoke(deed);
        return isAllowed || warn is not null;
    }

    private AgentNetException Refuse(string reason) => new(Problem.NotAllowed, $"The client '{client}' {reason}");
}
