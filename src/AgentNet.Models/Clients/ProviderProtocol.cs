using System.Text.RegularExpressions;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Clients;

/// <summary>A provider's own protocol. The libraries for these are large, so they are in the package AgentNet.Providers, which a program may lack.</summary>
internal abstract partial class ProviderProtocol
{
    private const string Package = "AgentNet.Providers";

    /// <summary>Returns null for OpenAI's protocols.</summary>
    public static ProviderProtocol? Of(string name, ModelOptions model)
    {
        var className = model.Protocol switch
        {
            ModelOptions.Anthropic => "AnthropicProtocol",
            ModelOptions.Gemini => "GeminiProtocol",
            _ => null,
        };
        if (className is null) return null;

        var type = Type.GetType($"{Package}.{className}, {Package}") ?? throw new AgentNetException(
            "invalid-setting", $"Models:{name}:Protocol is '{model.Protocol}', which needs another package. Run: dotnet add package {Package}");
        return (ProviderProtocol)Activator.CreateInstance(type)!;
    }

    public abstract IChatClient CreateClient(ModelOptions model, string key, HttpMessageHandler network);

    /// <summary>Returns a request that is free of charge, and succeeds if the key and the model's name are right.</summary>
    public abstract HttpRequestMessage DescribeModel(ModelOptions model, string key);

    /// <summary>These libraries add the version of the API themselves, but people are used to writing it.</summary>
    protected static (string Root, string? Version) SplitEndpoint(ModelOptions model)
    {
        var address = model.Endpoint!.GetLeftPart(UriPartial.Path).TrimEnd('/');
        var version = Version().Match(model.Endpoint.AbsolutePath.TrimEnd('/'));
        return version.Success ? (address[..^version.Length], version.Value[1..]) : (address, null);
    }

    [GeneratedRegex(@"/v\d+(alpha|beta)?\d*$")]
    private static partial Regex Version();
}
