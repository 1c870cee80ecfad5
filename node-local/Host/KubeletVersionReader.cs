using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Host;

public static class KubeletVersionReader
{
    /// <summary>Returns the version that <c>kubelet --version</c> prints; null if there is no kubelet or it prints no version.</summary>
    public static async Task<string?> ReadAsync(IHost host, CancellationToken cancellationToken)
    {
        if (host.FindProgram("kubelet") is not { } kubelet)
            return null;
        return ReleaseVersion.InKubeletOutput(await host.FirstLineAsync(kubelet, ["--version"], cancellationToken));
    }
}
