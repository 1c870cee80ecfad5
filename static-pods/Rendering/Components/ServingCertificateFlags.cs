namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Lets the controller manager or scheduler present its client certificate on its health and metrics port. By default it generates two RSA
/// keys at every start, for a self-signed certificate. Clients can verify neither.
/// </summary>
internal static class ServingCertificateFlags
{
    /// <param name="certificate">The name of the key pair in the PKI directory.</param>
    /// <param name="extraArgs">With TLS settings of the user's own, which may need an RSA key, the component keeps its default.</param>
    public static void AddTo(FlagSet flags, string certificate, IReadOnlyDictionary<string, string> extraArgs)
    {
        if (extraArgs.Keys.Any(flag => flag == "cert-dir" || flag.StartsWith("tls-", StringComparison.Ordinal)))
            return;

        flags["tls-cert-file"] = NodeFiles.Pki($"{certificate}.crt");
        flags["tls-private-key-file"] = NodeFiles.Pki($"{certificate}.key");
    }
}
