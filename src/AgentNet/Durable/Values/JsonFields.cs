using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace AgentNet.Durable.Values;

/// <summary>Finds the fields in which two JSON values differ, from hashes of the fields alone.</summary>
internal static class JsonFields
{
    // An object with more fields is most likely a dictionary, whose keys are content.
    private const int MaxFields = 40;
    private const int MaxDepth = 3;

    /// <summary>Returns a hash for each field by its path, such as "$.order.id".</summary>
    public static Dictionary<string, uint> Hash(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json);
        var hashes = new Dictionary<string, uint>();
        Add(document.RootElement, "$", depth: 0);
        return hashes;

        void Add(JsonElement value, string path, int depth)
        {
            var count = value.ValueKind == JsonValueKind.Object && depth < MaxDepth ? value.GetPropertyCount() : 0;
            if (count > 0 && hashes.Count + count <= MaxFields)
                foreach (var field in value.EnumerateObject()) Add(field.Value, $"{path}.{field.Name}", depth + 1);
            else
                hashes[path] = BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(JsonMarshal.GetRawUtf8Value(value)));
        }
    }

    public static List<string> FindDiffering(IReadOnlyDictionary<string, uint> one, IReadOnlyDictionary<string, uint> other) =>
        [.. one.Keys.Union(other.Keys).Where(path => !one.TryGetValue(path, out var hash) || !other.TryGetValue(path, out var second) || hash != second)];
}
