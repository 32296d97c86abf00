using AgentNet.Agents;
using AgentNet.Storage;

namespace AgentNet.Node.Updates;

/// <summary>Reads the values in the memory of an agent as the types that this build will ask for.</summary>
internal sealed class MemoryCheck(PayloadStore payloads)
{
    private const string OwnKeyPrefix = "agentnet.";

    private readonly Lazy<List<MemoryReads.Read>> _reads = new(MemoryReads.FindAll);

    public static bool HasValues(AgentState state) => state.Keys.Any(IsOfProgram);

    /// <summary>Returns the verdict for the worst value.</summary>
    public async Task<Verdict> CheckAsync(Verdict verdict, AgentDefinition agent, AgentState state, CancellationToken cancellationToken)
    {
        foreach (var key in state.Keys.Where(IsOfProgram))
            verdict = verdict.OrWorse(Judge(verdict, agent, key, await payloads.ReadAsync(state.Find(key), cancellationToken)));
        return verdict;
    }

    private static bool IsOfProgram(string key) => !key.StartsWith(OwnKeyPrefix, StringComparison.Ordinal);

    private static bool Fits(ReadOnlyMemory<byte> value, Type type)
    {
        try
        {
            AgentJson.Read(value.Span, type);
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The constructors of the program may throw anything.
            return false;
        }
    }

    /// <summary>Reasons name only keys that the code has, since others may be about a person.</summary>
    private Verdict Judge(Verdict verdict, AgentDefinition agent, string key, ReadOnlyMemory<byte> value)
    {
        // Agents may use the same key for different things, so the reads in the agent's own class come first.
        var reads = _reads.Value.Where(read => read.Key is null || read.Key == key)
            .GroupBy(read => (IsComputed: read.Key is null, IsElsewhere: read.Owner != agent.Descriptor.Type)).MinBy(alike => alike.Key)?.ToList() ?? [];
        if (reads is [] || reads.Exists(read => read.Type.ContainsGenericParameters))
            return verdict.AsUnexamined("Its memory has a value for which the check has found no call of GetAsync with a known type.");

        var unfit = reads.FindAll(read => !Fits(value, read.Type));
        if (unfit is []) return verdict;

        var problem = $"{(reads[0].Key is null ? "A value" : $"The value '{key}'")} in its memory does not fit the type {unfit[0].Type.Name}";
        return unfit.Count < reads.Count ? verdict.AsUnexamined($"{problem}, but fits another one. The check cannot tell as which of them it is read.")
            : reads[0].Key is null ? verdict.As(Forecast.Unknown, $"{problem}, which {unfit[0].Owner} reads under a computed key.")
            : verdict.As(Forecast.Fails, $"{problem}, as which {unfit[0].Owner} reads it. Use a new key for the new type.", "stored-data-mismatch");
    }
}
