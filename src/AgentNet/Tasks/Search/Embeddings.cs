using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Storage;
using Microsoft.Extensions.AI;

namespace AgentNet.Language;

/// <summary>Represents the meaning of texts as vectors, if the program has registered an embedding model. The vectors of capabilities are stored.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Embeddings(PayloadStore store, ILogger<Embeddings> logger, IEmbeddingGenerator<string, Embedding<float>>? model = null)
{
    // Payloads are deleted with the task that owns them. No task has this id, so the vectors are kept.
    private readonly string _owner = $"meanings: {model?.GetService<EmbeddingGeneratorMetadata>()?.DefaultModelId}";
    private readonly ConcurrentDictionary<string, float[]> _known = [];

    /// <summary>The similarity of two texts, from 0 for unrelated to 1 for equal ones.</summary>
    public static double Compare(float[] one, float[] other) => Math.Max(0, Multiply(one, other) / Math.Sqrt(Multiply(one, one) * Multiply(other, other)));

    /// <summary>Returns the vector of a text, or null if there is no working model. Callers then compare words.</summary>
    public async Task<float[]?> FindAsync(string text, CancellationToken cancellationToken = default)
    {
        try
        {
            return model is null ? null : await OfAsync(text, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            logger.LogWarning(error, "The embedding model failed, so texts are compared only by their words.");
            return null;
        }
    }

    /// <summary>Returns the vector of a name and its description. Both have the same weight, whatever their length.</summary>
    public async ValueTask<float[]> OfAsync(string name, string description, CancellationToken cancellationToken)
    {
        var key = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{name}\n{description}")));
        if (_known.TryGetValue(key, out var known)) return known;

        var kept = await store.FindAsync(_owner, key, cancellationToken) ?? await store.AddAsync(_owner, key, await MakeAsync(), cancellationToken);
        return _known.GetOrAdd(key, MemoryMarshal.Cast<byte, float>(kept).ToArray());

        async Task<byte[]> MakeAsync()
        {
            var vector = await OfAsync(name, cancellationToken);
            if (description != "") vector = [.. vector.Zip(await OfAsync(description, cancellationToken), (left, right) => left + right)];
            return MemoryMarshal.AsBytes(vector.AsSpan()).ToArray();
        }
    }

    private async Task<float[]> OfAsync(string text, CancellationToken cancellationToken) =>
        (await model!.GenerateVectorAsync(text, cancellationToken: cancellationToken)).ToArray();

    private static double Multiply(float[] left, float[] right)
    {
        var sum = 0.0;
        for (var i = 0; i < left.Length; i++) sum += left[i] * right[i];
        return sum;
    }
}
