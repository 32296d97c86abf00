using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AgentNet.Security;

/// <summary>Verifies certificates against the network's own authority, and ignores the authorities that the machine trusts.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Authority
{
    internal const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    /// <summary>serverAuth and clientAuth, since nodes connect in both directions. Certificates of people and web servers have only one of them, and are refused.</summary>
    internal static OidCollection NodeUsages { get; } = [new Oid("1.3.6.1.5.5.7.3.1"), new Oid(ClientUsage)];

    /// <param name="path">A PEM file with the authority's certificate. While the authority is being replaced, it holds the old and the new one.</param>
    public static X509ChainPolicy Read(string path)
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        trust.CustomTrustStore.ImportFromPemFile(path);
        if (trust.CustomTrustStore.Count == 0) throw new CryptographicException($"{path} has no certificate.");
        if (!trust.CustomTrustStore.Any(IsRoot))
            throw new CryptographicException($"{path} has only the intermediate authority {trust.CustomTrustStore[0].Subject}. Add the root, which is {trust.CustomTrustStore[0].Issuer} or above it.");
        return trust;
    }

    /// <summary>Returns why other nodes refuse this certificate, or null if they accept it; and when the first certificate in its chain expires.</summary>
    /// <param name="certificate">The node's own certificate.</param>
    /// <param name="intermediates">The certificates between it and the root, as far as the node sends them.</param>
    /// <param name="trust">The trusted roots.</param>
    internal static (string? Fault, DateTime Expiry) Verify(X509Certificate2 certificate, X509Certificate2Collection intermediates, X509ChainPolicy trust)
    {
        using var chain = new X509Chain { ChainPolicy = trust.Clone() };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        foreach (var usage in NodeUsages) chain.ChainPolicy.ApplicationPolicy.Add(usage);
        var isTrusted = chain.Build(certificate);
        return (isTrusted ? null : Explain(chain, certificate), chain.ChainElements.Min(element => element.Certificate.NotAfter));
    }

    /// <summary>Whether nodes refuse this certificate even from their own authority. One without a list of usages is valid for all.</summary>
    internal static bool IsOnlyForClients(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().ToList() is [{ EnhancedKeyUsages: [{ Value: ClientUsage }] }];

    private static string Explain(X509Chain chain, X509Certificate2 certificate)
    {
        var outdated = chain.ChainElements.FirstOrDefault(element => element.ChainElementStatus.Any(fault => fault.Status == X509ChainStatusFlags.NotTimeValid))?.Certificate;
        var top = chain.ChainElements[^1].Certificate;
        return true switch
        {
            _ when outdated is not null =>
                $"{outdated.Subject} is valid from {outdated.NotBefore.ToUniversalTime():u} to {outdated.NotAfter.ToUniversalTime():u}. Replace it, or correct the clock.",
            _ when chain.ChainStatus.Any(fault => fault.Status == X509ChainStatusFlags.NotValidForUsage) =>
                $"{certificate.Subject} is not valid for nodes. They need a certificate for both serverAuth and clientAuth.",
            _ => $"{top.Subject} was issued by {top.Issuer}, which is not the authority in ca.crt. If there are intermediate authorities between the two, add their certificates to tls.crt.",
        };
    }

    private static bool IsRoot(X509Certificate2 authority) => authority.SubjectName.RawData.AsSpan().SequenceEqual(authority.IssuerName.RawData);
}
