namespace Cpctl.NodeLocal.Registries;

/// <summary>Explains a container runtime's pull error to the user.</summary>
/// <param name="Why">The cause, as a clause that quotes the runtime's error message.</param>
/// <param name="Remedy">What the user can do about it, as a whole sentence.</param>
public sealed record PullFailure(string Why, string Remedy)
{
    public bool IsRateLimited { get; private init; }

    /// <summary>Whether the pull failed because the registry credentials were wrong or missing.</summary>
    public bool IsRefusal { get; private init; }

    /// <param name="said">The runtime's error message. Known containerd errors get a specific remedy, all others a generic one.</param>
    /// <param name="credentials">What to tell the user about the credentials if the registry refuses access.</param>
    public static PullFailure Of(string said, string credentials)
    {
        var cause = Cause(said);
        return cause switch
        {
            _ when Says("no space left on device", "disk quota exceeded") => new(
                $"the container runtime's disk is full ({cause})",
                "Remove what fills it, such as images that no container uses (crictl rmi --prune)."
            ),
            _ when Says("429 Too Many Requests", "toomanyrequests") => new(
                $"the registry limits how often it is asked ({cause})",
                "Wait, or use credentials with a higher limit, or a mirror."
            )
            {
                IsRateLimited = true,
            },
            _ when Says("401 Unauthorized", "403 Forbidden", "failed to authorize", "authorization failed", "no basic auth credentials") =>
                new($"the registry refuses access ({cause}); credentials: {credentials}", "Provide credentials that may pull this image.")
                {
                    IsRefusal = true,
                },
            _ when Says("x509: ") => new(
                $"the registry's certificate is not trusted ({cause})",
                "Add its CA to spec.registries, or to the certificates that the machine trusts."
            ),
            _ when Says("500 Internal Server Error", "502 Bad Gateway", "503 Service Unavailable", "504 Gateway Timeout") => new(
                $"the registry does not work ({cause})",
                "Check the registry and its log."
            ),
            _ when Says("unexpected commit digest", "failed size validation", "unexpected EOF") => new(
                $"the registry sends damaged content ({cause})",
                "Push the image again, and check mirrors and proxies on the way."
            ),
            _ when Says("dial tcp", "i/o timeout", "connection reset by peer", "TLS handshake timeout", "Client.Timeout exceeded") => new(
                $"the registry can't be reached ({cause})",
                "Check the image's name, the network and the container runtime's proxy settings. "
                    + "Without a registry, use `cpctl images load`."
            ),
            _ when Says("not found") => new($"the registry does not have it ({cause})", "Push the image, or correct its name or version."),
            _ => new(cause, "Correct the problem that the container runtime reports."),
        };

        bool Says(params ReadOnlySpan<string> phrases)
        {
            foreach (var phrase in phrases)
            {
                if (cause.Contains(phrase, StringComparison.Ordinal))
                    return true;
            }

            return false;
        }
    }

    /// <summary>Extracts the cause, which containerd puts last, after the image and layer that it was working on.</summary>
    private static string Cause(string said)
    {
        const string afterName = "\": ";
        var name = said.LastIndexOf(afterName, StringComparison.Ordinal);
        return name < 0 ? said : said[(name + afterName.Length)..];
    }
}
