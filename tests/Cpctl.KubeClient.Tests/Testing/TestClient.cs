using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>Creates the real client, without a log and by default on the system's clock.</summary>
internal static class TestClient
{
    public static KubernetesClient At(params Uri[] endpoints) => Of(new ClusterConnectionConfig { Endpoints = endpoints });

    public static KubernetesClient Of(ClusterConnectionConfig access, TimeProvider? time = null, KubernetesClientOptions? options = null) =>
        new(access, time ?? TimeProvider.System, NullLogger.Instance, options);

    /// <summary>Returns a kubeconfig with one user, for a server whose certificate is not checked.</summary>
    public static string Kubeconfig(string server, string user) =>
        $$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: '{{server}}', insecure-skip-tls-verify: true } }]
            users: [{name: u, user: {{user}} }]
            """;
}
