namespace AgentNet.Testing.Tests;

internal static class Networks
{
    public static readonly DateTimeOffset Monday = new(2027, 1, 4, 0, 0, 0, TimeSpan.Zero);
    public static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Starts a network whose capability "run" is a function.</summary>
    public static Task<TestNetwork> StartAsync<T>(Func<TaskContext, Task<T>> method, Action<AgentNetBuilder>? more = null) => TestNetwork.StartAsync(
        net => (more ?? (_ => { }))(net.AddAgent("runner", "run", method)), new TestNetworkOptions { StartTime = Monday });

    public static TestNetworkOptions WithDefaults(string release) => new() { Settings = { ["AgentNet:Defaults"] = release } };

    public static async Task<T> RunAsync<T>(this TestNetwork network) => await (await network.SubmitAsync<T>("run")).ResultAsync();

    public static TimeSpan Passed(this TestNetwork network) => network.Clock.GetUtcNow() - Monday;
}
