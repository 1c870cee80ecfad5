using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// The kubelet versions that Kubernetes' "Version Skew Policy" allows: up to three minors older than the API server (two before 1.28).
/// </summary>
public static class KubeletSkew
{
    private const int WiderSince = 28;

    /// <returns>Why the kubelet is too new; null if it is not.</returns>
    public static string? TooNew(ReleaseVersion kubelet, ReleaseVersion server) =>
        !kubelet.IsNewerMinorThan(server) ? null : $"a kubelet must not be newer than the API server, and this one is v{kubelet}";

    /// <returns>Why the kubelet is too old; null if it is not.</returns>
    public static string? TooOld(ReleaseVersion kubelet, ReleaseVersion server)
    {
        var allowed = server.Minor >= WiderSince ? 3 : 2;
        return server.Minor - kubelet.Minor > allowed
            ? $"API server v{server} supports kubelets from v1.{server.Minor - allowed} on, and this one is v{kubelet}"
            : null;
    }
}
