namespace AgentNet.Tenants;

/// <summary>What the log entry of a failure names. It is part of the message, since most logs show no scopes.</summary>
public sealed partial class Tenant
{
    private const string NoneInLog = "none";

    /// <summary>The stored id of the task or message on which the current code works, as an operator passes it to `agentnet task`.</summary>
    internal static string LoggedTask => Current._work?.Task.Id ?? NoneInLog;

    /// <summary>The person whose request has led to the current work.</summary>
    internal static string LoggedPerson => Current._work is { } work
        ? Array.Find([work.Task.Person, work.Origin?.Person ?? ""], person => person != "") ?? NoneInLog
        : NoneInLog;
}
