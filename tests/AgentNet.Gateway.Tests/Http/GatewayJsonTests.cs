using System.Runtime.Loader;
using System.Text.Json;

namespace AgentNet.Gateway.Tests.Http;

public sealed class GatewayJsonTests
{
    /// <summary>A change would race with other requests, which make the options read-only.</summary>
    [Fact]
    public void The_first_answer_of_a_process_does_not_change_the_shared_options()
    {
        // Other tests have used the options already, so this one loads its own copy.
        var json = new AssemblyLoadContext(name: null).LoadFromAssemblyPath(typeof(GatewayJson).Assembly.Location).GetType(typeof(GatewayJson).FullName!)!;
        var options = (JsonSerializerOptions)json.GetProperty(nameof(GatewayJson.Options))!.GetValue(null)!;
        var resolver = options.TypeInfoResolver;

        json.GetMethod(nameof(GatewayJson.Answer))!.MakeGenericMethod(typeof(string)).Invoke(null, ["text", 200]);

        options.TypeInfoResolver.ShouldBeSameAs(resolver);
    }
}
