namespace AgentNet.Messages;

internal sealed partial class FitnessReport
{
    /// <summary>The symptom in words that name no host, since probes need no key.</summary>
    public string Complaint => Symptom switch
    {
        Symptom.NoStore => "cannot use the store",
        Symptom.SlowStore => "waits too long for the store",
        Symptom.LowMemory => "is short of memory",
        Symptom.BlockedThreads => "has no free thread",
        Symptom.Paused => "gets too little processor time",
        _ => "is well",
    };

    /// <summary>A node keeps its symptom for as long as it rests.</summary>
    public string Condition => IsSick ? Complaint : "rests after a fault";

    public bool IsQuiet => Symptom == Symptom.None && !IsDraining && Writers.Count == 0;

    /// <summary>Whether load can cause the symptom. Moving work to other nodes then spreads it.</summary>
    public bool IsStrained => Symptom is not (Symptom.None or Symptom.NoStore);
}
