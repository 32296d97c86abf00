using System.Security.Cryptography.X509Certificates;

namespace AgentNet.Common.Security;

/// <summary>Certificates that nodes accept without an authority.</summary>
internal interface ICertificateList
{
    /// <summary>Returns why a node with this certificate is refused, or null if it is accepted.</summary>
    Task<string?> FindFaultAsync(X509Certificate2 certificate, CancellationToken cancellationToken);
}
