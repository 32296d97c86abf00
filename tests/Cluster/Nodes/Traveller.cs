using AgentNet;
using AgentNet.Agents;

namespace ClusterTests.Nodes;

/// <summary>Writes a file each time its code runs, named after the region that the client wanted and the region of the process.</summary>
[Agent("traveller", Instances = 3)]
internal sealed class Traveller(IConfiguration configuration)
{
    /// <summary>Calls a sub-task, sleeps until the signal "go", and calls another one.</summary>
    [Capability("travel")]
    public async Task<string> TravelAsync(string wanted, TaskContext task)
    {
        Record(wanted);
        await task.CallAsync<string>("visit", wanted);
        await task.WaitForAsync("go", task.TaskId);
        return await task.CallAsync<string>("visit", wanted);
    }

    /// <summary>Fails at first, since a retry prefers another agent.</summary>
    [Capability("visit")]
    public async Task<string> VisitAsync(string wanted, TaskContext task)
    {
        Record(wanted);
        await Task.Delay(200);
        return task.Attempt > 1 ? wanted : throw new InvalidOperationException("The first attempt fails, as the story wants.");
    }

    private void Record(string wanted) =>
        File.WriteAllText(Path.Combine(configuration["Runs"]!, $"{wanted}.{configuration["AgentNet:Region"]}.{Guid.NewGuid():n}.visit"), "");
}
