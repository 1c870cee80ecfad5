using Cpctl.KubeClient;

namespace Cpctl.Bootstrap.Nodes;

internal static class ApiProbe
{
    /// <summary>Wraps the probe of a wait, so that a failed API request is reported as what is missing, and the wait goes on.</summary>
    public static Func<CancellationToken, Task<string?>> Tolerant(Func<CancellationToken, Task<string?>> probe) =>
        async token =>
        {
            try
            {
                return await probe(token);
            }
            catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
            {
                return e.Message;
            }
        };
}
