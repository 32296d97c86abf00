using System.Security.Claims;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Gateway.Access;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Runs the operations of A2A by name, for both bindings.</summary>
internal sealed class A2AOperations(AgentServer server, AgentCards cards, PushNotifications notifications, GatewayOptions options)
{
    public const string Version = "1.0";

    private const string Config = "pushNotificationConfig";

    // Operations for read-only keys. Push notification settings are not among them, since they contain secrets.
    private static readonly string[] ReadOperations = [A2AMethods.GetTask, A2AMethods.ListTasks, A2AMethods.SubscribeToTask, A2AMethods.GetExtendedAgentCard];

    /// <summary>Whether the card has all that a signed-in client sees. For a person, only that of an agent which their token names does.</summary>
    public static bool SeesSkills(ClaimsPrincipal? client, AgentAddress address) =>
        PersonIdentity.Of(client) is { } person ? person.Agents?.Contains(address.Agent) == true : client is not null;

    /// <summary>Runs an operation. Returns its result, a stream of task updates, or a refusal. Even for a stream, errors are thrown before anything is sent.</summary>
    public async Task<object?> RunAsync(string method, JsonObject parameters, HttpContext http)
    {
        // A client that names no version may speak A2A 0.3, whose methods contain a slash.
        if ($"{http.Request.Headers["A2A-Version"]}" is not ("" or Version) and var version)
            throw new A2AException($"This cluster speaks A2A {Version}, and not {version}.", A2AErrorCode.VersionNotSupported);
        if (method.Contains('/')) throw new A2AException($"'{method}' is a method of A2A 0.3. This cluster speaks {Version}.", A2AErrorCode.VersionNotSupported);

        var (address, user, stop) = (AgentAddress.Of(http, options), http.User, http.RequestAborted);
        if (!ReadOperations.Contains(method) && !user.MayForOwn(Permission.Use)) return ProblemFilter.Answer(AccessHandler.Refuse(user, Permission.Use));

        return method switch
        {
            A2AMethods.SendMessage => await server.SendAsync(ReadMessage(), address, user, stop),
            A2AMethods.SendStreamingMessage => await server.StreamAsync(ReadMessage(), address, user, stop),
            A2AMethods.GetTask => await server.GetAsync(Read<GetTaskRequest>(), address, stop),
            A2AMethods.ListTasks => await server.ListAsync(Read<ListTasksRequest>(), address, stop),
            A2AMethods.CancelTask => await server.CancelAsync(Read<CancelTaskRequest>(), address, stop),
            A2AMethods.SubscribeToTask => await server.SubscribeAsync(Read<SubscribeToTaskRequest>(), ReadPosition(http), address, stop),
            A2AMethods.GetExtendedAgentCard when options.HasSignIn => await cards.DescribeAsync(address, SeesSkills(user, address), stop),
            A2AMethods.GetExtendedAgentCard => throw new A2AException("This cluster has no extended card: the public one contains everything.", A2AErrorCode.UnsupportedOperation),
            _ when method.Contains("PushNotificationConfig", StringComparison.Ordinal) => await RunPushAsync(method, parameters, address, http.Request.Headers.UserAgent.Count == 0, stop),
            _ => throw new A2AException($"There is no method '{method}'.", A2AErrorCode.MethodNotFound),
        };

        T Read<T>() => A2AJson.Read<T>(parameters);

        // The .NET SDK reads this field under the name of an earlier draft.
        SendMessageRequest ReadMessage()
        {
            if (parameters["configuration"] is JsonObject configuration && configuration["taskPushNotificationConfig"] is { } config) configuration[Config] = config.DeepClone();
            return Read<SendMessageRequest>();
        }
    }

    private async Task<object?> RunPushAsync(string method, JsonObject parameters, AgentAddress address, bool isDotNet, CancellationToken stop)
    {
        Tenant.Current.RefusePerson("use push notifications");
        var (taskId, id) = ($"{parameters["taskId"]}", $"{parameters["configId"] ?? parameters["id"]}");
        await server.FindAsync(taskId, address, stop);
        switch (method)
        {
            case A2AMethods.CreateTaskPushNotificationConfig:
                var config = A2AJson.Read<PushNotificationConfig>(parameters["config"] ?? parameters);
                if (id != "") config.Id = id;
                return Describe(taskId, await notifications.SubscribeAsync(taskId, config, address, stop), isDotNet);
            case A2AMethods.GetTaskPushNotificationConfig:
                return Describe(taskId, (await notifications.FindAsync(taskId, stop)).Find(one => one.Id == id)
                    ?? throw new A2AException($"Task '{taskId}' has no subscription '{id}'. Subscriptions end with their task.", A2AErrorCode.TaskNotFound), isDotNet);
            case A2AMethods.ListTaskPushNotificationConfig or "ListTaskPushNotificationConfigs":
                return new JsonObject { ["configs"] = new JsonArray([.. (await notifications.FindAsync(taskId, stop)).Select(one => Describe(taskId, one, isDotNet))]), ["nextPageToken"] = "" };
            case A2AMethods.DeleteTaskPushNotificationConfig:
                await notifications.UnsubscribeAsync(taskId, id, stop);
                return new JsonObject();
            default:
                throw new A2AException($"There is no method '{method}'.", A2AErrorCode.MethodNotFound);
        }
    }

    private static StreamPosition? ReadPosition(HttpContext http)
    {
        var last = http.Request.Headers["Last-Event-ID"].ToString();
        return last == "" ? null : StreamPosition.Parse(last) ?? throw new A2AException($"'{last}' is not the id of an update. Use one from a stream of this cluster, or leave it out.", A2AErrorCode.InvalidParams);
    }

    private static JsonObject Describe(string taskId, PushNotificationConfig config, bool isDotNet)
    {
        var content = JsonSerializer.SerializeToNode(config, A2AJson.Options)!.AsObject();

        // The .NET SDK follows an earlier draft and needs the configuration in a member, which the Python SDK refuses. Only the .NET SDK sends no User-Agent.
        if (isDotNet) content[Config] = content.DeepClone();
        content["taskId"] = taskId;
        return content;
    }
}
