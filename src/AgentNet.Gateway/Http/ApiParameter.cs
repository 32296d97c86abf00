using Microsoft.OpenApi;

namespace AgentNet.Gateway.Http;

/// <summary>A query parameter or header that a route takes. <see cref="Query"/> refuses other parameters, and /openapi/v1.json describes these.</summary>
internal sealed record ApiParameter(string Name, string Description, JsonSchemaType Type, ParameterLocation Location = ParameterLocation.Query)
{
    public static ApiParameter Wait { get; } = Text("wait", "The number of seconds to wait for the end before answering, or true for as long as possible.");

    public static ApiParameter PageSize { get; } = Number("pageSize", "The number of items to return, from 1 to 1000.");

    /// <summary>The size of a page, for a list that is an array. <c>after</c> then names the last item of the previous page.</summary>
    public static ApiParameter PageSizeOrAll { get; } =
        Number("pageSize", "The number of items to return, from 1 to 1000. A shorter page is the last one. Without this, all are returned.");

    public static ApiParameter[] Page { get; } = [PageSize, Text("pageToken", "The nextPageToken of the previous page.")];

    public static ApiParameter Text(string name, string description) => new(name, description, JsonSchemaType.String);

    public static ApiParameter Time(string name) => Text(name, "A time such as 2026-12-17T10:00:00Z.");

    public static ApiParameter Number(string name, string description) => new(name, description, JsonSchemaType.Integer);

    public static ApiParameter Flag(string name, string description) => new(name, description, JsonSchemaType.Boolean);

    public static ApiParameter Header(string name, string description) => new(name, description, JsonSchemaType.String, ParameterLocation.Header);

    public OpenApiParameter Describe() => new() { Name = Name, In = Location, Description = Description, Schema = new OpenApiSchema { Type = Type } };
}
