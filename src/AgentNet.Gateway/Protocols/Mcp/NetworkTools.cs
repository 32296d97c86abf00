using System.ComponentModel;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>Tools that search all capabilities, and that run tasks while the model does something else.</summary>
internal sealed class NetworkTools(CapabilitySearch capabilities, TaskClient tasks, IHttpContextAccessor http, IHostApplicationLifetime host)
{
    public const string Find = "find_capabilities";
    public const string Submit = "submit_task";
    public const string Get = "get_tasks";

    private const int LongestWait = 50;

    [McpServerTool(Name = Find, ReadOnly = true, OpenWorld = false)]
    [Description("Searches the capabilities of the agents in this network, and returns the best match first. Use one with submit_task.")]
    public async Task<string> FindAsync(
        [Description("What you want to do, in plain words. Leave it out to list all capabilities.")] string query = "", int limit = 10, CancellationToken cancellationToken = default)
    {
        var found = query == "" ? await capabilities.ListAsync(cancellationToken) : (await capabilities.RankAsync(query, cancellationToken)).Found;
        return Write(found.Where(one => (http.HttpContext?.User).Sees(one.Capability.Name)).Take(limit).Select(FoundCapabilityResource.Of));
    }

    [McpServerTool(Name = Submit)]
    [Description("Has an agent do a task, and returns the task, with its result if it has ended. A submitted task will be done even if you do not wait: see it later with get_tasks.")]
    public async Task<string> SubmitAsync(
        [Description("The name of a capability that find_capabilities has found")] string capability,
        [Description("The input, which must fit the input schema of the capability")] JsonElement? input = null,
        [Description("A certain agent, such as writer or writer@alice. Leave it out to let any agent do the task.")] string agent = "",
        [Description("How many seconds to wait for the end, up to 50")] int wait = LongestWait,
        CancellationToken cancellationToken = default)
    {
        var content = input is null ? null : new RawJson(JsonSerializer.SerializeToUtf8Bytes(input));
        var task = await tasks.SubmitAsync(new TaskBody(capability, content, Agent: agent).ToRequest("").SubmittedBy(http.HttpContext?.User), cancellationToken);
        return await GetAsync(task.Id, wait, cancellationToken: cancellationToken);
    }

    [McpServerTool(Name = Get, ReadOnly = true, OpenWorld = false)]
    [Description("Shows a task with its result, or the newest tasks.")]
    public async Task<string> GetAsync(
        [Description("Leave it out to see the newest tasks.")] string id = "",
        [Description("How many seconds to wait for the end of this task, up to 50")] int wait = 0,
        [Description("Only tasks for this capability")] string capability = "",
        int limit = 10,
        CancellationToken cancellationToken = default)
    {
        if (id == "") return Write((await tasks.FindAsync(new FindTasks { Capability = capability, Limit = Math.Clamp(limit, 1, 100) }, cancellationToken)).Select(TaskResource.Of));

        await Waiting.ForAsync(TimeSpan.FromSeconds(Math.Clamp(wait, 0, LongestWait)), stop => tasks.WaitAsync(id, stop), host.ApplicationStopping, cancellationToken);
        return Write(TaskResource.Of(await tasks.GetAsync(id, cancellationToken)));
    }

    private static string Write<T>(T answer) => JsonSerializer.Serialize(answer, GatewayJson.Options);
}
