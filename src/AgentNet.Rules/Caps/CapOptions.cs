using System.ComponentModel.DataAnnotations;
using AgentNet.Resources;

namespace AgentNet.Caps;

/// <summary>A limit for each tenant, user or other key. All nodes need the same quotas, since any of them may become the coordinator.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CapOptions
{
    /// <summary>
    /// Who has an allowance of their own: each "tenant", each "person", or the whole "network". Tasks and Running can also be for each value of a "label".
    /// </summary>
    public string For { get; set; } = "";

    /// <summary>The name of the label, if the quota is for a label.</summary>
    public string Label { get; set; } = "";

    /// <summary>The tokens of language models in each day or month.</summary>
    [Range(1, 1e15)]
    public long? Tokens { get; set; }

    /// <summary>The cost of language models in each day or month, in the currency of their prices.</summary>
    [Range(1e-9, 1e9)]
    public double? Cost { get; set; }

    /// <summary>The number of new tasks in each period. Sub-tasks do not count.</summary>
    [Range(1, 1_000_000)]
    public int? Tasks { get; set; }

    /// <summary>The number of tasks that run at the same time. Sub-tasks and sleeping tasks do not count.</summary>
    [Range(1, int.MaxValue)]
    public int? Running { get; set; }

    /// <summary>The bytes that users may upload in each day or month: the files of their messages, and inputs over 16 KiB.</summary>
    [Range(1, 1e15)]
    public long? UploadBytes { get; set; }

    /// <summary>What the running tasks of a tenant may reserve on all nodes together, such as Resources:gpu=2. It needs AtLimit=wait.</summary>
    public Dictionary<string, string> Resources { get; set; } = [];

    /// <summary>The period: "day" or "month" in UTC. Tasks can also be limited in any "second", "minute" or "hour".</summary>
    public string Per { get; set; } = "";

    /// <summary>What happens at the quota: "refuse" the work, let it "wait", or "ask" a user for as much again. Only Tokens and Cost can ask.</summary>
    public string AtLimit { get; set; } = Cap.Refuse;

    /// <summary>Limits only the users or labels of this tenant.</summary>
    public string Tenant { get; set; } = "";

    /// <summary>Limits only the tasks of this capability. Only for Tasks and Running.</summary>
    public string Capability { get; set; } = "";

    /// <summary>Limits only these tenants, users or values of the label.</summary>
    public string[] Only { get; set; } = [];

    /// <summary>The tenants, users or values of the label that this quota does not limit.</summary>
    public string[] Except { get; set; } = [];

    internal bool LimitsModels => Tokens is not null || Cost is not null;

    internal void Check(string name)
    {
        var limitsTasks = Tasks is not null || Running is not null;
        var mistake = this switch
        {
            { For: not (Cap.ForTenant or Cap.ForPerson or Cap.ForNetwork or Cap.ForLabel) } => "needs For: tenant, person, network or label.",
            { UploadBytes: not null } => FindMistakeOfUploads(),
            { Resources.Count: > 0 } => FindMistakeOfQuota(),
            _ when !LimitsModels && !limitsTasks => "limits nothing. Set Tokens, Cost, Tasks, Running, UploadBytes or Resources.",
            _ when LimitsModels && limitsTasks => "limits both models and tasks. Move Tasks and Running to a quota of their own.",
            { AtLimit: not (Cap.Refuse or Cap.Wait or Cap.Ask) } => $"has AtLimit '{AtLimit}'. Use refuse, wait or ask.",
            { LimitsModels: true, Per: not (Cap.Day or Cap.Month) } => "needs Per: day or month.",
            { LimitsModels: true, For: Cap.ForLabel } => "limits Tokens or Cost, which can be for a tenant, a user or the cluster, but not for a label.",
            { LimitsModels: true, Capability: not "" } => "limits Tokens or Cost, which count all capabilities. Remove Capability.",
            { Tasks: not null, Per: not (Cap.Second or Cap.Minute or Cap.Hour or Cap.Day or Cap.Month) } => "needs Per: second, minute, hour, day or month.",
            { Running: not null, Tasks: null, Per: not "" } => "limits the tasks that run at the same time, which needs no period. Remove Per, or set Tasks.",
            { LimitsModels: false, AtLimit: Cap.Ask } => "cannot ask a user: only Tokens and Cost can. Set AtLimit to refuse or wait.",
            _ when (For == Cap.ForLabel) == (Label == "") || Label.Contains('=') => "needs both For=label and the name of a Label, or neither.",
            { For: Cap.ForNetwork } when Tenant != "" || Only.Length + Except.Length > 0 => "is for the whole cluster. Remove Tenant, Only and Except.",
            _ => null,
        };
        if (mistake is not null) throw new AgentNetException("invalid-setting", $"'AgentNet:Caps:{name}' {mistake}");
    }

    private string? FindMistakeOfUploads() => this switch
    {
        not { LimitsModels: false, Tasks: null, Running: null, Resources.Count: 0, Capability: "" } =>
            "limits UploadBytes. Move Tokens, Cost, Tasks, Running, Resources and Capability to a quota of their own.",
        { For: Cap.ForLabel } or { Label: not "" } => "limits UploadBytes, which can be for a tenant, a user or the cluster, but not for a label.",
        { Per: not (Cap.Day or Cap.Month) } => "needs Per: day or month.",
        { AtLimit: not Cap.Refuse } => "limits UploadBytes, and an upload cannot wait. Remove AtLimit.",
        { For: Cap.ForNetwork } when Tenant != "" || Only.Length + Except.Length > 0 => "is for the whole cluster. Remove Tenant, Only and Except.",
        _ => null,
    };

    private string? FindMistakeOfQuota() => this switch
    {
        not { For: Cap.ForTenant, AtLimit: Cap.Wait } => "limits Resources, which needs For=tenant and AtLimit=wait.",
        not { LimitsModels: false, Tasks: null, Running: null, Per: "", Label: "", Capability: "" } =>
            "limits Resources. Move Tokens, Cost, Tasks, Running, Per, Label and Capability to a quota of their own.",
        _ => Resources.Where(resource => ResourceAmount.ReadSetting(resource) is null)
            .Select(wrong => $"cannot have the resource '{wrong.Key}={wrong.Value}'. {ResourceAmount.Advice}").FirstOrDefault(),
    };
}
