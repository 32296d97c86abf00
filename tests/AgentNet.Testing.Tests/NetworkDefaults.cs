using System.Runtime.CompilerServices;
using AgentNet.Testing.Runtime;

namespace AgentNet.Testing.Tests;

/// <summary>Gives each <see cref="TestNetwork"/> of a suite the <see cref="TestDefaults"/>.</summary>
internal static class NetworkDefaults
{
    [ModuleInitializer]
    public static void Apply() => ProgramDefaults.OfTestedProgram = TestDefaults.Release;
}
