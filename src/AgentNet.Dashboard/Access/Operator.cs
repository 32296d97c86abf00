using System.Data.Common;
using System.Diagnostics;
using System.Security.Claims;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Audit;
using AgentNet.Dashboard.Parts;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Cluster;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Retries;
using AgentNet.Tasks;
using Akka.Actor;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.Extensions.Logging;
using MudBlazor;

namespace AgentNet.Dashboard.Access;

/// <summary>
/// The user who looks at a page. All changes go through this class, which checks the user's permissions as the API does, and shows the outcome.
/// </summary>
internal sealed class Operator(
    AuthenticationStateProvider access,
    ISnackbar messages,
    IDialogService dialogs,
    ActorSystem system,
    AgentClient agents,
    TaskClient tasks,
    StepClient steps,
    AgentNetOptions node,
    DashboardOptions options,
    AuditLog audit,
    NarrowKeys keys,
    ILogger<Operator> logger)
{
    /// <summary>As in the API, only its refusals are recorded, since ended tasks are in the audit log anyway.</summary>
    public const string SubmitAction = "tasks.post";

    public const string RetryAction = "tasks.retry";

    private const string Reason = "Requested on the dashboard.";

    // The page does not wait for the running tasks of a node that is drained.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMilliseconds(250);

    private ClaimsPrincipal? _user;

    /// <summary>Whether the user may give work to agents. Pages show no buttons for what a user may not do.</summary>
    public bool MayUse => _user.May(Permission.Use);

    /// <summary>Whether the user may manage agents and nodes.</summary>
    public bool MayOperate => _user.May(Permission.Operate);

    /// <summary>The name of the user; null after signing in with a key.</summary>
    public string? Name => _user?.Identity?.Name;

    /// <summary>The tenant whose data the user sees; "" for a user who sees everything.</summary>
    public string Tenant => _user.Tenant();

    private Akka.Cluster.Cluster Cluster => Akka.Cluster.Cluster.Get(system);

    public async Task InitializeAsync() => _user = (await access.GetAuthenticationStateAsync()).User;

    /// <summary>Applies the limits of the user's key to results and questions, as the API does, until the returned object is disposed.</summary>
    public IDisposable UseKey() => Tenants.Tenant.Current.UseKey(keys.Of(_user));

    /// <summary>As in the API, a user with a list of capabilities gets no list of decisions.</summary>
    public bool MayListDecisions => MayUse && !keys.Of(_user).HidesResults;

    public void Require(Permission permission)
    {
        if (!_user.May(permission)) throw new AgentNetException(AccessHandler.Refuse(_user, permission));
    }

    /// <summary>As in the API, a user with a list of capabilities reads only the inputs of those.</summary>
    public bool MayReadInput(TaskInfo task) => _user.MayUse(task.Request.Capability);

    /// <summary>Returns the beginning of what the user of a task has asked, or null.</summary>
    public string? FindTitle(TaskInfo task) => MayReadInput(task) ? TaskTitle.Of(task.Request) : null;

    public bool MayReadSteps(string capability) => MayOperate && _user.MayUse(capability);

    /// <summary>Reads a page of steps, and records that in the audit log, as the API does.</summary>
    public async Task<StepPage> ReadStepsAsync(string task, long after, int limit)
    {
        Require(Permission.Operate);
        var page = await steps.ListAsync(task, after, limit, _user.MayUse, CancellationToken.None);
        Record("tasks.steps.get", task, AuditEntry.Done);
        return page;
    }

    /// <summary>As in the API, a user with a list of capabilities needs all those of the agent.</summary>
    public bool MayReadTranscript(string conversation, RegistryView registry) => MayOperate && (!_user.HasLimitedCapabilities()
        || (registry.GetPool(AgentId.PoolOf(conversation)).SelectMany(agent => agent.Capabilities).ToList() is [_, ..] all && all.TrueForAll(_user.MayUse)));

    /// <summary>Reads from transcripts, with the row in the audit log that the API has for one. Ask <see cref="MayReadTranscript"/> first.</summary>
    /// <param name="conversation">Empty for several.</param>
    public async Task<T> ReadTranscriptsAsync<T>(string conversation, Func<Task<T>> read)
    {
        Require(Permission.Operate);
        var found = await read();
        Record("conversations.transcript.get", conversation, AuditEntry.Done);
        return found;
    }

    /// <summary>Notes on a task that the user submits it. Refuses a capability that the user may not use.</summary>
    public TaskRequest Submit(TaskRequest task) => task.SubmittedBy(_user);

    /// <summary>Lets a retry use only the capabilities that the user may use.</summary>
    public RetryOptions Authorize(RetryOptions retry) => retry with { Authorize = task => Submit(task) };

    /// <summary>Gives work to agents. Returns whether it succeeded. See <see cref="DoAsync(string, string, string, Func{Task})"/>.</summary>
    public Task<bool> UseAsync(string action, string target, string done, Func<Task> change) => DoAsync(action, target, done, change, Permission.Use);

    /// <summary>Changes an agent or a node, and records that in the audit log. Returns whether it succeeded.</summary>
    /// <param name="action">The name that the API has for it, such as "agents.pause".</param>
    public Task<bool> DoAsync(string action, string target, string done, Func<Task> change) => DoAsync(action, target, done, change, Permission.Operate);

    /// <summary>Makes a change and records it, but shows nothing, since it is one of many. Returns the error message, or null.</summary>
    public async Task<string?> TryAsync(string action, string target, Func<Task> change, Permission permission = Permission.Use)
    {
        try
        {
            Require(permission);
            using (UseKey()) await change();
            Record(action, target, AuditEntry.Done);
            return null;
        }
        catch (Exception failure) when (failure is AgentNetException or DbException)
        {
            Record(action, target, ProblemFilter.Explain(failure)!.Code);
            return failure.Message;
        }
    }

    private void Record(string action, string target, string outcome)
    {
        if (action != SubmitAction || RequestAudit.IsRefusal(outcome)) audit.Record(_user, action, target, outcome);
    }

    private async Task<bool> DoAsync(string action, string target, string done, Func<Task> change, Permission permission)
    {
        if (await TryAsync(action, target, change, permission) is { } error)
        {
            messages.Add(error, Severity.Error, options => options.RequireInteraction = true);
            return false;
        }

        logger.LogInformation("Dashboard: {Change}", done);
        messages.Add(done, Severity.Success);
        return true;
    }

    private Task<bool> DoAsync(string action, string target, string done, Action change) => DoAsync(action, target, done, () =>
    {
        change();
        return Task.CompletedTask;
    });

    public async Task<bool> ConfirmAsync(string question, string consequence, string yes)
    {
        var texts = new DialogParameters<ConfirmDialog> { { dialog => dialog.Consequence, consequence }, { dialog => dialog.Yes, yes } };
        var shown = await dialogs.ShowAsync<ConfirmDialog>(question, texts, new DialogOptions { CloseOnEscapeKey = true });
        return await shown.Result is { Canceled: false };
    }

    public Task PauseAsync(string agent) => DoAsync("agents.pause", agent, $"{agent} gets no new tasks.", () => agents.PauseAsync(agent, Reason));

    public Task DrainAsync(string agent) => DoAsync("agents.drain", agent, $"{agent} finishes its tasks and gets no new ones.", () => agents.SetStatusAsync(agent, AgentStatus.Maintenance, Reason));

    public Task ResumeAsync(string agent) => DoAsync("agents.resume", agent, $"{agent} gets tasks again.", () => agents.ResumeAsync(agent, Reason));

    public Task RestartAsync(string agent) => DoAsync("agents.restart", agent, $"{agent} has started again.", () => agents.RestartAsync(agent));

    public Task MoveAsync(string agent, string node) => DoAsync("agents.move", agent, $"{agent} is on {node} now.", () => agents.MoveAsync(agent, node));

    public async Task StopAsync(string agent)
    {
        if (await ConfirmAsync($"Stop {agent} now?", "Its running tasks end at once, and other agents begin them again. It gets no new tasks until it is resumed.", "Stop"))
            await DoAsync("agents.pause", agent, $"{agent} has stopped.", () => agents.PauseAsync(agent, Reason, force: true));
    }

    public Task ScaleAsync(string pool, int size) => DoAsync("agents.scale", pool, $"{pool} will have {size} agents.", () => agents.ScaleAsync(pool, size));

    public Task ChangePriorityAsync(string task, int priority) => UseAsync("tasks.priority", task, $"The priority is now {priority}.", () => tasks.ChangePriorityAsync(task, priority));

    public Task StartAsync(string task) => UseAsync("tasks.start", task, "The task starts now.", () => tasks.StartAsync(task));

    public async Task CancelAsync(string task)
    {
        if (await ConfirmAsync("Cancel this task?", "Its sub-tasks are cancelled too.", "Cancel the task"))
            await UseAsync("tasks.cancel", task, "The task is cancelled.", () => tasks.CancelAsync(new CancelTasks { TaskId = task, Reason = Reason }));
    }

    public async Task DownAsync(MemberResource member)
    {
        if (await ConfirmAsync($"Remove {member.Name}?", "Its tasks run elsewhere at once. If its process is still alive, it ends.", "Remove"))
            await DoAsync("cluster.members.down", member.Name, $"{member.Name} is removed.", () => Cluster.Down(Address.Parse(member.Address)));
    }

    public async Task LeaveAsync(MemberResource member)
    {
        if (await ConfirmAsync($"Stop {member.Name}?", "It finishes its tasks, moves its agents to other nodes, and stops.", "Stop"))
            await DoAsync("cluster.members.leave", member.Name, $"{member.Name} is leaving.", () => Cluster.Leave(Address.Parse(member.Address)));
    }

    public async Task DrainAsync(MemberResource member)
    {
        if (await ConfirmAsync($"Drain {member.Name}?", "It finishes its tasks and gets no new ones until it is started again.", "Drain"))
            await DoAsync("cluster.members.drain", member.Name, $"{member.Name} gets no new tasks.", () =>
                ClusterEndpoints.DrainAsync(system, Address.Parse(member.Address), DrainTimeout, CancellationToken.None));
    }

    /// <summary>Kills the process of a node without any shutdown.</summary>
    /// <param name="beforehand">Runs just before the kill, since the killed process may be serving this page.</param>
    public async Task KillAsync(MemberResource member, Func<Task> beforehand)
    {
        if (await ConfirmAsync($"Kill {member.Name}?", "Its process ends at once, even in the middle of a task. This page then shows how the other nodes take over.", "Kill"))
        {
            await DoAsync("cluster.members.kill", member.Name, $"{member.Name} is dead.", async () =>
            {
                // Searched for only after the confirmation. Until then the process may have ended, and another one may have its id.
                if (!options.CanKillNodes || NodeFile.FindRunning(node.DataFolder).FirstOrDefault(file => file.Name == member.Name) is not { } file)
                    throw new AgentNetException("unknown-member", $"{member.Name} does not run on this machine, or may not be killed.");

                using var process = Process.GetProcessById(file.ProcessId);
                await beforehand();
                process.Kill();
            });
        }
    }
}
