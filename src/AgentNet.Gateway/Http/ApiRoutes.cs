using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Http;

/// <summary>
/// Maps endpoints without the JSON settings of the application. At each start, ASP.NET Core would prepare those for every type that an endpoint
/// returns, although the API writes its results with <see cref="GatewayJson.Options"/>.
/// </summary>
internal sealed class ApiRoutes(IEndpointRouteBuilder outer) : IEndpointRouteBuilder, IServiceProvider
{
    private readonly IOptions<JsonOptions> _json = Options.Create(new JsonOptions { SerializerOptions = { Converters = { new GatewayConverter() } } });

    public IServiceProvider ServiceProvider => this;

    public ICollection<EndpointDataSource> DataSources => outer.DataSources;

    public IApplicationBuilder CreateApplicationBuilder() => outer.CreateApplicationBuilder();

    public object? GetService(Type serviceType) => serviceType == typeof(IOptions<JsonOptions>) ? _json : outer.ServiceProvider.GetService(serviceType);

    /// <summary>Leaves each type to <see cref="GatewayJson.Options"/>, which prepare it when it is first used.</summary>
    private sealed class GatewayConverter : JsonConverter<object>
    {
        public override bool CanConvert(Type typeToConvert) => true;

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize(ref reader, typeToConvert, GatewayJson.Options);

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => JsonSerializer.Serialize(writer, value, GatewayJson.Options);
    }
}
