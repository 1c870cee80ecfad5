using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Joining;

namespace Cpctl.Workstation.Apply;

/// <summary>An API server address for the workstation's kubeconfig, which needs one even if the cluster's endpoint is private.</summary>
/// <param name="TlsName">The name to expect in the server's certificate; null for the URL's host.</param>
internal sealed record KubeconfigServer(string Url, string? TlsName = null)
{
    /// <summary>A name that the certificate of every API server has.</summary>
    private const string ServiceName = "kubernetes";

    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(3);

    /// <summary>Whether the user has set this server.</summary>
    public bool IsEdited { get; init; }

    /// <summary>Whether the kubeconfig reaches the server through a proxy, so that a direct connection proves nothing.</summary>
    public bool IsProxied { get; init; }

    /// <summary>The kubeconfig comment that marks the URL as cpctl's choice. Its hash of the URL reveals a user's later edit.</summary>
    public string Mark =>
        $"# cpctl apply chose this server ({Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Url)))[..8]}), "
        + "and keeps another one that you set.\n";

    /// <summary>Chooses the first server that answers, in this order: the user's, the endpoint, the stored one, the given hosts.</summary>
    /// <param name="stored">The server of the existing kubeconfig; null if there is none.</param>
    /// <param name="hosts">Addresses of control-plane hosts.</param>
    /// <returns>If none answers, the server that the user has set, or else the endpoint.</returns>
    public static async Task<(KubeconfigServer Server, bool Answers)> ChooseAsync(
        KubeconfigServer endpoint,
        KubeconfigServer? stored,
        IEnumerable<string> hosts,
        Func<KubeconfigServer, Task<bool>> answers
    )
    {
        var preferred = stored is { IsEdited: true } && (stored.IsProxied || stored.Url != endpoint.Url) ? stored : endpoint;
        if (preferred.IsProxied || await answers(preferred))
            return (preferred, true);

        var direct = hosts.Select(host => new NodeNaming("", host).Endpoint(ComponentPorts.ApiServer));
        var others = direct
            .Select(address => new KubeconfigServer($"https://{address}", ServiceName))
            .Prepend(stored ?? endpoint)
            .Prepend(endpoint)
            .DistinctBy(server => server.Url, StringComparer.Ordinal)
            .Where(server => server.Url != preferred.Url)
            .ToList();
        var first = Array.IndexOf(await Task.WhenAll(others.Select(answers)), true);
        return first < 0 ? (preferred, false) : (others[first], true);
    }

    /// <summary>Whether a server with a certificate of one of these CAs answers. Only a TLS handshake is sent.</summary>
    public async Task<bool> AnswersAsync(IEnumerable<X509Certificate2> authorities, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(Url, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            return false;
        try
        {
            var chain = await PinnedCaFetcher.PresentedChainAsync(url.DnsSafeHost, url.Port, ProbeLimit, cancellationToken);
            return chain.Count > 0 && new TrustAnchors([.. authorities]).Trusts(chain[0], chain);
        }
        catch (CpctlException)
        {
            return false;
        }
    }
}
