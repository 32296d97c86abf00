using AgentNet.Gateway.Agents;
using Microsoft.OpenApi;

namespace AgentNet.Gateway.Documentation;

/// <summary>The query parameters and headers of each operation. Endpoints read the parameters by <see cref="Query"/>, which refuses all others.</summary>
internal static class ApiParameters
{
    private static readonly string[] Page = ["pageSize", "pageToken"];
    private static readonly string[] StateWrite = ["consistency", "durable"];

    private static readonly Dictionary<string, string[]> ByOperation = new()
    {
        ["POST /v1/tasks"] = ["wait", "stream", "Idempotency-Key", "Last-Event-ID"],
        ["GET /v1/tasks"] = ["state", "capability", "agent", "batch", "run", "parent", "label", "held", "submittedAfter", "submittedBefore", .. Page],
        ["GET /v1/tasks/{id}"] = ["wait"],
        ["POST /v1/batches"] = ["Idempotency-Key"],
        ["GET /v1/batches/{id}"] = ["wait", "for"],
        ["POST /v1/workflows"] = ["Idempotency-Key"],
        ["GET /v1/workflows"] = ["state", "label", "submittedAfter", "submittedBefore", .. Page],
        ["GET /v1/workflows/{id}"] = ["wait"],
        ["GET /v1/schedules"] = Page,
        ["GET /v1/agents"] = [.. AgentFilter.Parameters, .. Page, "watch"],
        ["POST /v1/agents/{id}/pause"] = ["force"],
        ["POST /v1/agents/{id}/drain"] = ["force"],
        ["POST /v1/agents/{id}/restart"] = ["force"],
        ["GET /v1/capabilities"] = ["search", .. Page],
        ["GET /v1/conversations"] = ["agent", "after", "pageSize"],
        ["GET /v1/work"] = ["agent", "capability", "wait"],
        ["GET /v1/workers/{name}/logs"] = ["limit"],
        ["GET /v1/events"] = ["task", "agent", "kind", "after", "Last-Event-ID"],
        ["GET /v1/actors"] = ["path", "depth"],
        ["GET /v1/cluster/logs"] = ["node", "limit"],
        ["GET /v1/load"] = ["service"],
        ["POST /v1/cluster/join"] = ["address"],
        ["GET /v1/audit"] = ["action", "target", "outcome", "client", "tenant", "since", "until", .. Page],
        ["GET /v1/audit/verify"] = ["head"],
        ["POST /v1/signals/{name}/{key}"] = ["id", "forAll", "keepFor", "Idempotency-Key"],
        ["GET /v1/signals"] = Page,
        ["GET /v1/signals/waiting"] = Page,
        ["GET /v1/state"] = ["prefix", .. Page],
        ["GET /v1/state/{key}"] = ["consistency"],
        ["PUT /v1/state/{key}"] = [.. StateWrite, "if"],
        ["DELETE /v1/state/{key}"] = [.. StateWrite, "if"],
        ["POST /v1/state/{key}/increment"] = StateWrite,
        ["POST /v1/state/{key}/add"] = StateWrite,
        ["POST /v1/state/{key}/remove"] = StateWrite,
        ["PUT /v1/state/{key}/fields/{name}"] = StateWrite,
        ["DELETE /v1/state/{key}/fields/{name}"] = StateWrite,
    };

    private static readonly Dictionary<string, (JsonSchemaType Type, string Description)> Known = new()
    {
        ["wait"] = (JsonSchemaType.String, "The number of seconds to wait for the end before answering, or true for as long as possible."),
        ["stream"] = (JsonSchemaType.Boolean, "Answers with server-sent events, as GET /v1/events does."),
        ["watch"] = (JsonSchemaType.Boolean, "Answers with server-sent events: first the current state of each agent, then every change."),
        ["held"] = (JsonSchemaType.Boolean, "Only tasks that are held until their code is corrected or they are retried. Their state is pending."),
        ["force"] = (JsonSchemaType.Boolean, "Ends the running tasks of the agent. They begin again within seconds, at no cost in retries."),
        ["for"] = (JsonSchemaType.String, "How many tasks to wait for: all, any or a number."),
        ["state"] = (JsonSchemaType.String, "One state or several, separated by commas."),
        ["status"] = (JsonSchemaType.String, "One status or several, separated by commas, or any. Without it only active agents are listed."),
        ["label"] = (JsonSchemaType.String, "Labels such as team=red, separated by commas."),
        ["kind"] = (JsonSchemaType.String, "Kinds of events such as task-completed, or of agents: agent, worker, tool and service. Separated by commas."),
        ["type"] = (JsonSchemaType.String, "The class of the agent, or the type that a worker reports."),
        ["region"] = (JsonSchemaType.String, "The same as metadata=region:NAME."),
        ["metadata"] = (JsonSchemaType.String, "Metadata that agents must have, such as owner:alice, separated by commas."),
        ["availability"] = (JsonSchemaType.String, "healthy, unhealthy, unknown (no health check) or offline. Several are separated by commas."),
        ["tag"] = (JsonSchemaType.String, "Tags that an agent must have, separated by commas."),
        ["anyTag"] = (JsonSchemaType.String, "Tags of which an agent must have at least one, separated by commas."),
        ["version"] = (JsonSchemaType.String, "A range such as >=1.2.0 <2.0.0."),
        ["submittedAfter"] = (JsonSchemaType.String, "A time such as 2026-12-17T10:00:00Z."),
        ["submittedBefore"] = (JsonSchemaType.String, "A time such as 2026-12-17T10:00:00Z."),
        ["action"] = (JsonSchemaType.String, "An action such as agents.pause, or the beginning of several, such as agents."),
        ["outcome"] = (JsonSchemaType.String, "done, or the code of an error, such as not-allowed."),
        ["since"] = (JsonSchemaType.String, "A time such as 2026-12-17T10:00:00Z."),
        ["until"] = (JsonSchemaType.String, "A time such as 2026-12-17T10:00:00Z."),
        ["head"] = (JsonSchemaType.String, "A row that must still exist, as a node has logged it: its number, '-' and its hash."),
        ["pageSize"] = (JsonSchemaType.Integer, "The number of items to return, from 1 to 1000."),
        ["pageToken"] = (JsonSchemaType.String, "The nextPageToken of the previous page."),
        ["after"] = (JsonSchemaType.String, "The id of the last item or event that the client has."),
        ["node"] = (JsonSchemaType.String, "The name of a node, such as n1."),
        ["service"] = (JsonSchemaType.String, "The AgentNet:Service of a program, by default the name of its project."),
        ["limit"] = (JsonSchemaType.Integer, "The number of lines of each node, from 1 to 1000."),
        ["depth"] = (JsonSchemaType.Integer, "The number of levels below the path."),
        ["durable"] = (JsonSchemaType.Boolean, "Keeps the value when all nodes stop."),
        ["if"] = (JsonSchemaType.Integer, "The version that the key must still have; 0 if it must not exist."),
        ["id"] = (JsonSchemaType.String, "An id of your choice. Sending the same again under the same id has no effect."),
        ["forAll"] = (JsonSchemaType.Boolean, "Wakes all tasks that wait for the signal, or begin to while it is kept."),
        ["keepFor"] = (JsonSchemaType.String, "How long to keep the signal for tasks that do not wait for it yet, such as 2d."),
        ["search"] = (JsonSchemaType.String, "What you want to do, in plain words."),
        ["Idempotency-Key"] = (JsonSchemaType.String, "The id of the task, batch, run or signal, if the request names none. A repeated request with the same key is done only once."),
        ["Last-Event-ID"] = (JsonSchemaType.String, "The last event that the client has. The stream continues after it."),
    };

    public static IEnumerable<OpenApiParameter> Of(string method, string path) => ByOperation.GetValueOrDefault($"{method} {path}", []).Select(name =>
    {
        var (type, description) = Known.GetValueOrDefault(name, (JsonSchemaType.String, ""));
        return new OpenApiParameter
        {
            Name = name,
            In = name.Contains('-') ? ParameterLocation.Header : ParameterLocation.Query,
            Description = description == "" ? null : description,
            Schema = new OpenApiSchema { Type = type },
        };
    });
}
