using System.Security.Cryptography;
using System.Text;
using AgentNet.Gateway.Outbound.Uplink;
using AgentNet.Gateway.Workers;
using AgentNet.Workers;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Signs the tokens of tasks for the client that fetches them, so that no other client can report on these tasks. Clients with full access need no
/// signature, since they can end any task.
/// </summary>
internal sealed class WorkTokens(SecretStore secrets, CoordinatorJournal journal)
{
    private const int SignatureLength = 32;

    private readonly Lazy<byte[]> _secret = new(() => secrets.Get("work-tokens"), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Describes a task for the client that has fetched it.</summary>
    public FetchedTask Describe(RunAttempt run, ReadOnlyMemory<byte> input, string client) =>
        FetchedTask.Of(run, input) with { Token = Write(new WorkToken(run.AgentId, run.Attempt), client), Network = NetworkPath.IdOf(journal) };

    /// <param name="client">Empty for a client with full access.</param>
    public string Write(WorkToken work, string client) => client == "" ? $"{work}" : $"{work}:{Sign($"{work}", client)}";

    public WorkToken Read(string token, string client)
    {
        var parts = token.Split(':');
        var (work, signature) = parts.Length == 5 ? (string.Join(':', parts[..4]), parts[4]) : (token, "");
        return client == "" || CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(signature), Encoding.UTF8.GetBytes(Sign(work, client)))
            ? WorkToken.Parse(work)
            : throw new AgentNetException("not-allowed", $"'{client}' has not fetched a task with the token '{token}'. Send back the token exactly as it came with the task.");
    }

    private string Sign(string work, string client) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(_secret.Value, Encoding.UTF8.GetBytes($"{work}:{client}")))[..SignatureLength];
}
