using AgentNet.Agents;
using AgentNet.Common.Sealing;
using AgentNet.Tasks.Inputs;

namespace AgentNet;

/// <summary>Seals values for one service, and opens those that are sealed for this one. Get it from the services. See docs/secure/sealed-values.md.</summary>
public sealed class Sealer
{
    private readonly List<ServiceKey> _privateKeys;
    private readonly NamedSettings<ServiceKey> _publicKeys;
    private readonly string _service;

    /// <summary>Called on the thread that opens a value.</summary>
    internal delegate void OpeningHandler();

    internal OpeningHandler? Opening { get; init; }

    internal Sealer(AgentNetOptions options)
    {
        _privateKeys = options.Seal.ReadPrivateKeys();
        _publicKeys = options.Seal.ReadPublicKeys();
        _service = options.Service;
    }

    /// <summary>Encrypts a value so that only the named service can read it. Each call returns another text, so durable code seals in a step.</summary>
    /// <param name="service">A name in AgentNet:Seal:PublicKeys, or this program's own AgentNet:Service.</param>
    /// <exception cref="AgentNetException">The settings have no key for the service.</exception>
    public Sealed<T> Seal<T>(T value, string service)
    {
        ArgumentNullException.ThrowIfNull(value);
        var key = _publicKeys.Find(service) ?? (service == _service ? _privateKeys.FirstOrDefault() : null) ?? throw new AgentNetException(
            "no-public-key", $"There is no key to seal values for '{service}'. Set AgentNet:Seal:PublicKeys:{service} to the public key of that service.");
        return new Sealed<T>(key.Seal(JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options)));
    }

    /// <summary>Decrypts a value with one of AgentNet:Seal:PrivateKeys.</summary>
    /// <exception cref="AgentNetException">The value is sealed for another key, or was changed.</exception>
    /// <exception cref="PermanentTaskException">The content does not fit the type.</exception>
    public T Open<T>(Sealed<T> value)
    {
        Opening?.Invoke();
        ArgumentNullException.ThrowIfNull(value);
        var json = _privateKeys.Select(key => key.TryOpen(value.ToString())).FirstOrDefault(opened => opened is not null) ?? throw new AgentNetException(
            "wrong-private-key",
            _privateKeys.Count == 0
                ? $"The service '{_service}' cannot open sealed values. If they are meant for it, set AgentNet:Seal:PrivateKeys."
                : $"The value is not sealed for a key in AgentNet:Seal:PrivateKeys of '{_service}', or it was changed. Check the sender's public key.");
        try
        {
            return (T)(AgentJson.Read(json, typeof(T)) ?? throw new JsonException());
        }
        catch (JsonException)
        {
            // Errors are stored as plain text, and that of the serializer can quote the content.
            throw new PermanentTaskException(
                "schema-violation", $"A sealed value does not fit the type {typeof(T).Name}. The sender must seal JSON with its required fields, and no others.");
        }
    }
}
