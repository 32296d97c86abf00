using CsCheck;

namespace Support;

internal static class FixedSeeds
{
    /// <summary>With AGENTNET_FIXED_SEEDS, which the gate sets, each run generates the same values. CsCheck's own seed fixes only the first one.</summary>
    public static Gen<T> FixedInGate<T>(this Gen<T> values) =>
        Environment.GetEnvironmentVariable("AGENTNET_FIXED_SEEDS") is { Length: > 0 } ? new Sequence<T>(values) : values;

    private sealed class Sequence<T>(Gen<T> values) : Gen<T>
    {
        private int _count;

        public override T Generate(PCG pcg, Size? min, out Size size) =>
            values.Generate(new PCG(1, (ulong)new Random(Interlocked.Increment(ref _count)).NextInt64()), min, out size);
    }
}
