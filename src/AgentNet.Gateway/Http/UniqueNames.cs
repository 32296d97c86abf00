using System.Security.Cryptography;
using System.Text;

namespace AgentNet.Gateway.Http;

/// <summary>Translates names for a protocol that allows fewer characters, such as capabilities to tools of MCP. All results are different.</summary>
internal static class UniqueNames
{
    private const int HashLength = 6;

    /// <summary>The maximum length of a suffix.</summary>
    public const int SuffixLength = HashLength + 1;

    /// <summary>Maps each name to its new one. A name that <paramref name="clean"/> does not change stays as it is. Others that would collide with it get a part of their hash.</summary>
    public static Dictionary<string, string> Of(IEnumerable<string> names, Func<string, string> clean, Predicate<string>? isTaken = null)
    {
        var all = names.Distinct().ToList();
        var wanted = all.ToLookup(clean);
        return all.ToDictionary(name => name, name =>
        {
            var cleaned = clean(name);
            var isFree = isTaken?.Invoke(cleaned) != true && (cleaned == name || wanted[cleaned].Count() == 1);
            return isFree ? cleaned : $"{cleaned}_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..HashLength]}";
        });
    }
}
