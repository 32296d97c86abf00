using AgentNet.Security;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace AgentNet.Gateway.Access;

/// <summary>Sets the certificate that Kestrel presents, and whether it asks callers for theirs.</summary>
internal static class HttpsDefaults
{
    public static void ConfigureHttps(this WebApplicationBuilder builder, GatewayOptions options)
    {
        var kestrel = builder.Configuration.GetSection("Kestrel").AsEnumerable().ToList();
        var usesHttp3 = kestrel.Exists(setting => setting.Value?.Contains("Http3", StringComparison.OrdinalIgnoreCase) == true);
        if (options.HasCertificates && (usesHttp3 || HasSetting("ClientCertificateMode")))
        {
            throw new AgentNetException(
                "invalid-setting", "Clients cannot have CertificateHashes if the section Kestrel sets Http3 or a ClientCertificateMode. Remove that setting.");
        }

        // The node's own certificate serves HTTPS too, unless the configuration names another.
        var usesNodeCertificate = builder.Configuration[$"{AgentNetOptions.Section}:{nameof(AgentNetOptions.Certificate)}"] is not null
            && !HasSetting("Certificate");
        if (!usesNodeCertificate && !options.HasCertificates) return;

        // Kestrel keeps only the last defaults that it is given.
        builder.WebHost.ConfigureKestrel(server => server.ConfigureHttpsDefaults(https =>
        {
            if (usesNodeCertificate) PresentNodeCertificate(https, server.ApplicationServices, usesHttp3);
            if (options.HasCertificates) ClientCertificates.AskFor(https);
        }));

        bool HasSetting(string word) => kestrel.Exists(setting => setting.Key.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    private static void PresentNodeCertificate(HttpsConnectionAdapterOptions https, IServiceProvider services, bool usesHttp3)
    {
        https.ServerCertificateSelector = (_, _) => services.GetRequiredService<NodeCertificate>().Certificate;

        // The selector cannot send intermediate certificates. OnAuthenticate can, but Kestrel does not allow it with HTTP/3.
        if (usesHttp3) return;

        https.OnAuthenticate = (_, tls) =>
            (tls.ServerCertificateSelectionCallback, tls.ServerCertificateContext) = (null, services.GetRequiredService<NodeCertificate>().Shown);
    }
}
