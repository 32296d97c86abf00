using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Common;

namespace AgentNet.Gateway.Access;

/// <summary>A client with a name, in the section "Gateway:Clients".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClientOptions
{
    internal const string NameAdvice = "Use up to 50 letters, digits, '.', '_' and '-'.";

    private const string NamePattern = "[A-Za-z0-9._-]{1,50}";
    private const int HashLength = 2 * SHA256.HashSizeInBytes;

    private static readonly RegularExpressionAttribute Names = new(NamePattern);

    /// <summary>The key that the client sends as "Authorization: Bearer KEY".</summary>
    public string Key { get; set; } = "";

    /// <summary>The SHA-256 of the key in hexadecimal digits. Set it instead of the key, so that the settings contain no secret. `agentnet clients create` prints both.</summary>
    public string KeyHash { get; set; } = "";

    /// <summary>The SHA-256 of each certificate with which the client can sign in instead of a key, in hexadecimal digits.</summary>
    public string[] CertificateHashes { get; set; } = [];

    /// <summary>What the client may do: read-only, user, worker, operator or full.</summary>
    [AllowedValues(Roles.ReadOnly, Roles.User, Roles.Worker, Roles.Operator, Roles.Full, ErrorMessage = "Use read-only, user, worker, operator or full.")]
    public string Role { get; set; } = Roles.User;

    /// <summary>The tenant that the client belongs to. It sees only the data of that tenant. Without a tenant, it sees everything.</summary>
    [RegularExpression(NamePattern, ErrorMessage = NameAdvice)]
    public string Tenant { get; set; } = "";

    /// <summary>The capabilities that the client may use and, as a worker, offer. If the list is empty, these are all.</summary>
    public string[] May { get; set; } = [];

    /// <summary>The roles of your application whose questions the client may answer, such as manager. The role full answers for all.</summary>
    public string[] AnswersFor { get; set; } = [];

    /// <summary>Whether the client may create short tokens, and act as a user by the header X-AgentNet-Person or X-OpenWebUI-User-Id.</summary>
    public bool SpeaksForPeople { get; set; }

    internal bool HasKey => Key != "" || KeyHash != "";

    /// <summary>Returns the value of <see cref="KeyHash"/> for a key.</summary>
    public static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    /// <summary>Whether this can be the name of a client or a tenant.</summary>
    internal static bool IsValidName(string name) => name != "" && Names.IsValid(name);

    /// <summary>Returns what is wrong with the key, or null. The text does not contain the value, which may be a key in the wrong place.</summary>
    internal string? FindProblem() =>
        (Key != "" && KeyHash != "") || (!HasKey && CertificateHashes.Length == 0)
            ? "needs either a Key or a KeyHash, or CertificateHashes. `agentnet clients create` prints them."
        : !CertificateHashes.All(IsHash) ? $"has an entry in CertificateHashes that is not a SHA-256 in {HashLength} hexadecimal digits, without colons."
        : KeyHash != "" && !IsHash(KeyHash) ? $"has a KeyHash that is not a SHA-256 in {HashLength} hexadecimal digits."
        : SpeaksForPeople && Role == Roles.ReadOnly ? "has the role read-only, so it cannot speak for users. Give it the role user."
        : null;

    private static bool IsHash(string text) => text.Length == HashLength && text.All(char.IsAsciiHexDigit);
}
