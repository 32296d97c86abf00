using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using Google.Protobuf;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace AgentNet.Gateway.Api.Documentation;

/// <summary>
/// Makes /openapi/v1.json describe what the API really reads and writes, so that clients can be generated from it. ASP.NET Core derives the document from the
/// JSON settings of the host, but the API has its own: <see cref="GatewayJson.Options"/>.
/// </summary>
internal static partial class ApiDescription
{
    /// <summary>The name of the document, and of the group of its endpoints. The default name, "v1", is left to the application.</summary>
    public const string Name = "agentnet";

    private const string Json = "application/json";
    private const string Answer = "TaskAnswer";
    private static readonly Type[] AnyJson = [typeof(RawJson), typeof(JsonElement), typeof(JsonNode), typeof(JsonObject)];

    public static void AddApiDescription(this IServiceCollection services) => services.AddOpenApi(Name, Configure);

    /// <summary>
    /// Serves this document as v1.json and agentnet.json, and none of the application. If the application maps the same route, its own comes first.
    /// </summary>
    public static void MapApiDescription(this IEndpointRouteBuilder open) => open.MapOpenApi().AllowAnonymous().WithOrder(1).AddEndpointFilter((call, next) =>
    {
        var name = $"{call.HttpContext.GetRouteValue("documentName")}";
        if (name.ToLowerInvariant() is not ("v1" or Name)) return ValueTask.FromResult<object?>(Results.NotFound());

        call.Arguments[call.Arguments.IndexOf(name)] = Name;
        return next(call);
    });

    private static void Configure(OpenApiOptions options)
    {
        // Generators of clients do not read 3.2 yet.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;

        // By default, a document also lists all endpoints without a group, which are those of the application.
        options.ShouldInclude = endpoint => endpoint.GroupName == Name;

        // Generators create a class for each named schema. Arbitrary JSON needs none, so its schema gets no name.
        options.CreateSchemaReferenceId = type => AnyJson.Contains(type.Type) ? null : OpenApiOptions.CreateDefaultSchemaReferenceId(type);
        options.AddSchemaTransformer((schema, context, _) =>
        {
            Correct(schema, context.JsonTypeInfo, context.JsonPropertyInfo);
            return Task.CompletedTask;
        });
        options.AddOperationTransformer((operation, context, _) =>
        {
            var prefix = context.ApplicationServices.GetRequiredService<MappedRoutes>().Prefix;
            var path = $"/{context.Description.RelativePath?.TrimEnd('/')}"[prefix.Length..];
            var parameters = context.Description.ActionDescriptor.EndpointMetadata.OfType<ApiParameter>();
            if (path.StartsWith("/v1/", StringComparison.Ordinal)) Complete(operation, context.Description.HttpMethod ?? "", path, parameters);
            return Task.CompletedTask;
        });
        options.AddDocumentTransformer((document, context, _) =>
        {
            DescribeSubmission(document, context.ApplicationServices.GetRequiredService<MappedRoutes>().Prefix);
            if (context.ApplicationServices.GetRequiredService<GatewayOptions>().BehindProxy) UseHttps(document);
            return Task.CompletedTask;
        });
    }

    // The proxy has decrypted the request. Clients that are generated from the document must not send their keys by plain HTTP.
    private static void UseHttps(OpenApiDocument document)
    {
        foreach (var server in document.Servers ?? []) server.Url = server.Url?.Replace("http://", "https://", StringComparison.Ordinal);
    }

    private static void Correct(OpenApiSchema schema, JsonTypeInfo info, JsonPropertyInfo? property)
    {
        var type = Nullable.GetUnderlyingType(info.Type) ?? info.Type;
        if (type == typeof(RawJson)) (schema.Type, schema.Properties, schema.Required) = (null, null, null);
        if (!IsOurs(type) && !IsOurs(property?.DeclaringType)) return;

        if (type.IsEnum)
        {
            schema.Type = JsonSchemaType.String | ((schema.Type ?? 0) & JsonSchemaType.Null);
            schema.Enum = [.. Enum.GetNames(type).Select(name => JsonValue.Create(JsonNamingPolicy.KebabCaseLower.ConvertName(name)))];
        }
        else if (schema.Type is { } kinds && (kinds & (JsonSchemaType.Integer | JsonSchemaType.Number)) != 0)
        {
            // Numbers may also be read from text, but are never written as text.
            (schema.Type, schema.Pattern) = (kinds & ~JsonSchemaType.String, null);
        }
        else if (type == typeof(string) && typeof(IMessage).IsAssignableFrom(property?.DeclaringType))
        {
            schema.Type = JsonSchemaType.String;
        }

        // The API leaves out null, so members that can be null are not required.
        schema.Required?.ExceptWith(info.Properties.Where(one => one.IsGetNullable || one.IsSetNullable).Select(one => one.Name));
        if (schema.Required is { Count: 0 }) schema.Required = null;
    }

    private static void Complete(OpenApiOperation operation, string method, string path, IEnumerable<ApiParameter> parameters)
    {
        operation.OperationId = method.ToLowerInvariant() + string.Concat(Word().Matches(path["/v1/".Length..]).Select(word => char.ToUpperInvariant(word.Value[0]) + word.Value[1..]));
        operation.Parameters ??= [];
        foreach (var name in Placeholder().Matches(path).Select(found => found.Groups[1].Value).Where(name => operation.Parameters.All(known => known.Name != name)))
            operation.Parameters.Add(new OpenApiParameter { Name = name, In = ParameterLocation.Path, Required = true, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
        foreach (var parameter in parameters) operation.Parameters.Add(parameter.Describe());

        // A repeated request is answered with 200.
        if (operation.Responses is not { } responses) return;
        if (responses.TryGetValue("201", out var created)) responses.TryAdd("200", created);
        if (path[(path.LastIndexOf('/') + 1)..] is ("result" or "input") and var content)
            responses["200"] = CreateJsonResponse($"The {content}", new OpenApiSchema());
    }

    /// <summary>Describes the answer to a submission: the state of the task, or the whole task with ?wait. Generated clients need one type for both.</summary>
    private static void DescribeSubmission(OpenApiDocument document, string prefix)
    {
        if (document.Components?.Schemas is not { } schemas || !schemas.TryGetValue(nameof(TaskResource), out var task)) return;

        document.AddComponent(Answer, new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Description = "A submitted task. Without ?wait it has only an id and a state.",
            Required = new HashSet<string> { "id", "state" },
            Properties = new Dictionary<string, IOpenApiSchema>(task.Properties ?? new Dictionary<string, IOpenApiSchema>())
            {
                ["existing"] = new OpenApiSchema { Type = JsonSchemaType.Boolean, Description = "Whether the same request was submitted before." },
            },
        });
        foreach (var status in new[] { "200", "201" })
        {
            if (document.Paths[$"{prefix}/v1/tasks"].Operations?[HttpMethod.Post].Responses is { } responses)
                responses[status] = CreateJsonResponse(responses[status].Description, new OpenApiSchemaReference(Answer, document));
        }
    }

    private static OpenApiResponse CreateJsonResponse(string? description, IOpenApiSchema schema) =>
        new() { Description = description, Content = new Dictionary<string, IOpenApiMediaType> { [Json] = new OpenApiMediaType { Schema = schema } } };

    private static bool IsOurs(Type? type) => type?.Namespace?.StartsWith(nameof(AgentNet), StringComparison.Ordinal) == true;

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();
}
