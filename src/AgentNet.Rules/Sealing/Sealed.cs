using System.Text.Json.Serialization;
using AgentNet.Sealing;

namespace AgentNet;

/// <summary>A value that only one service can read. In JSON it is a text, which all other services pass on unchanged. See docs/secure/sealed-values.md.</summary>
/// <typeparam name="T">The type of the value inside.</typeparam>
[JsonConverter(typeof(SealedConverter))]
public sealed record Sealed<T>
{
    private readonly string _text;

    /// <param name="text">The text that <see cref="ToString"/> or a JOSE library has returned.</param>
    /// <exception cref="FormatException">The text is not a sealed value.</exception>
    public Sealed(string text) => _text = Jwe.IsValid(text) ? text : throw new FormatException(Jwe.Advice);

    /// <summary>Returns the encrypted text, which is safe to store and to log.</summary>
    public override string ToString() => _text;
}
