using System.Text.Json.Nodes;
using AgentNet.Dashboard;
using AgentNet.Gateway;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Routing;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>Addresses with what they take and answer, as the OpenAPI document says, and error codes.</summary>
internal sealed class Routes(JsonNode document)
{
    private readonly JsonObject _schemas = document["components"]!["schemas"]!.AsObject();

    /// <summary>What requests contain. Only there does a required field demand something of the client.</summary>
    private readonly HashSet<string> _sent = [];

    private readonly HashSet<string> _answered = [];

    public static IEnumerable<string> List(JsonNode document, EndpointDataSource endpoints) =>
    [
        .. new Routes(document).Describe(),
        .. from endpoint in endpoints.Endpoints.OfType<RouteEndpoint>()
           where endpoint.RoutePattern.Parameters.All(parameter => !parameter.IsCatchAll)
           from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
           select $"{method} /{endpoint.RoutePattern.RawText?.Trim('/')}",
        .. typeof(DashboardOptions).Assembly.GetTypes().SelectMany(page => page.GetCustomAttributes(typeof(RouteAttribute), false)).Select(route => $"GET /dashboard{((RouteAttribute)route).Template}"),
        .. ProblemCatalog.All.Select(problem => $"code {problem.Code}"),
    ];

    private List<string> Describe()
    {
        var operations = document["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject().SelectMany(operation => Describe(operation.Value!, $"{operation.Key.ToUpperInvariant()} {path.Key}"))).ToList();
        var fields = _schemas.SelectMany(schema => Describe(schema.Value!, schema.Key, _sent.Contains(schema.Key), _answered.Contains(schema.Key)));
        return [.. operations, .. fields];
    }

    private IEnumerable<string> Describe(JsonNode operation, string path)
    {
        yield return path;
        foreach (var parameter in operation["parameters"]?.AsArray().Where(parameter => $"{parameter!["in"]}" != "path") ?? [])
        {
            yield return $"{path} {parameter!["name"]}: {TypeOf(parameter["schema"])}";
            if (parameter["required"]?.GetValue<bool>() == true) yield return $"{path} requires {parameter["name"]}";
        }

        if (operation["requestBody"] is { } body)
        {
            var schema = body["content"]!["application/json"]!["schema"];
            Collect(schema, _sent);
            yield return $"{path} takes {TypeOf(schema)}";
            if (body["required"]?.GetValue<bool>() == true) yield return $"{path} requires a body";
        }

        Collect(operation["responses"], _answered);
        foreach (var (status, answer) in operation["responses"]!.AsObject().Where(answer => answer.Key.StartsWith('2')))
            yield return $"{path} answers {status} {TypeOf(answer!["content"]?.AsObject().First().Value!["schema"])}".TrimEnd();
    }

    private static IEnumerable<string> Describe(JsonNode schema, string name, bool isSent, bool isAnswered)
    {
        foreach (var value in isSent ? schema["enum"]?.AsArray() ?? [] : []) yield return $"{name}={value}";

        // A released client fails on a value that its enum lacks, so a new value in an answer is a new requirement.
        if (schema["enum"] is JsonArray values && isAnswered)
        {
            yield return $"reading {name}";
            foreach (var value in values.OfType<JsonNode>()) yield return $"reading {name} requires {value}";
        }

        foreach (var (field, type) in schema["properties"]?.AsObject() ?? []) yield return $"{name}.{field}: {TypeOf(type)}";
        foreach (var field in isSent ? schema["required"]?.AsArray() ?? [] : []) yield return $"{name} requires {field}";
    }

    private void Collect(JsonNode? schema, HashSet<string> names)
    {
        if (schema is JsonArray several)
        {
            foreach (var one in several) Collect(one, names);
        }
        else if (schema is JsonObject parts)
        {
            if (NameOf(parts) is { } name && names.Add(name)) Collect(_schemas[name], names);
            foreach (var part in parts) Collect(part.Value, names);
        }
    }

    private static string? NameOf(JsonNode schema) => schema["$ref"]?.GetValue<string>().Split('/')[^1];

    /// <summary>What may be null is left out instead, so null is no type of its own.</summary>
    private static string TypeOf(JsonNode? schema)
    {
        if (schema is null) return "";
        if (NameOf(schema) is { } name) return name;
        if (schema["oneOf"] is JsonArray choices) return string.Join('|', choices.Select(TypeOf).Where(type => type != "null"));
        if (schema["items"] is { } items) return $"{TypeOf(items)}[]";
        if (schema["additionalProperties"] is JsonObject values) return $"map of {TypeOf(values)}";
        return schema["type"] switch
        {
            null => "any",
            JsonArray types => string.Join('|', types.Select(type => $"{type}").Where(type => type != "null")),
            var type => $"{type}",
        };
    }
}
