using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A control plane that kubeadm made, on one node, with encryption at rest as its documentation has it.</summary>
internal static class KubeadmCluster
{
    public const string Encryption = "/etc/kubernetes/pki/encryption.yaml";

    /// <summary>Runs `kubeadm init` without its add-ons.</summary>
    /// <param name="change">Changes the ClusterConfiguration.</param>
    public static async Task InstallAsync(Node node, Toolchain toolchain, Action<JsonObject>? change = null)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await node.BashAsync(
            $$"""
            mkdir -p /etc/kubernetes/pki && umask 077 && cat > {{Encryption}} <<E
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - aescbc: {keys: [{name: key1, secret: $(head -c 32 /dev/urandom | base64)}]}
              - identity: {}
            - resources: [configmaps]
              providers:
              - secretbox: {keys: [{name: key2, secret: $(head -c 32 /dev/urandom | base64)}]}
              - aesgcm: {keys: [{name: key3, secret: $(head -c 16 /dev/urandom | base64)}]}
              - identity: {}
            E
            """
        );
        var kubeadm = new KubeadmInstaller(toolchain, node.Address + ":6443");
        await kubeadm.ConfigureAsync(node, Encrypted + change, cancellationToken);
        await kubeadm.InitAsync(node, cancellationToken);
    }

    private static Action<JsonObject> Encrypted =>
        configuration =>
            configuration["apiServer"] = new JsonObject { ["extraArgs"] = new JsonObject { ["encryption-provider-config"] = Encryption } };
}
