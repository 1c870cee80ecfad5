using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Adoption.KubeadmNodes;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>One node of kubeadm is adopted, and goes back to kubeadm in each way.</summary>
[Collection(FreshNodes.Collection)]
public sealed class OneNodeAdoptionTests(FreshNodes nodes)
{
    /// <summary>An intermediate authority, encrypted ConfigMaps, and an audit log in a volume.</summary>
    private const string Customized = """
        mkdir -p /etc/kubernetes/pki /etc/kubernetes/keys /var/log/audit; cd /etc/kubernetes/pki; umask 077
        openssl req -x509 -newkey rsa:2048 -nodes -keyout /root/root.key -out /root/root.crt -subj /CN=root -days 3650 2> /dev/null
        openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /CN=kubernetes -days 3000 -CA /root/root.crt -CAkey /root/root.key \
          -addext keyUsage=critical,keyCertSign,digitalSignature 2> /dev/null
        echo '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata", "verbs": ["create"]}]}' > ../keys/audit.yaml
        echo '{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [{"resources": ["secrets", "configmaps"],
          "providers": [{"aescbc": {"keys": [{"name": "key1", "secret": "'$(head -c 32 /dev/urandom | base64)'"}]}}, {"identity": {}}]}]}' > ../keys/keys.yaml
        """;

    [Fact]
    [Trait("Category", "Nodes")]
    public Task Node_OfKubespray_IsAdoptedAndEjectedWithItsSettings() => nodes.WithNodesAsync(["adopted1"], async added =>
        {
            var node = added[0];
            await InstallAsync(nodes.Toolchain, new KubesprayLayout(), added, [], Customized, Customize);
            var (containers, before) = (await ContainersAsync(node), await KeptState.ReadAsync(added));

            await RunAsync(node, "adopt", "start", "--yes");

            await ControlPlaneHealth.IsWholeAsync(added);
            await KeepsItsSettingsAsync(node, "adopted");
            await before.IsKeptAsync(added);

            await RunAsync(node, "eject", "--yes");

            await IsKubeadmsAsync(added);
            await KeepsItsSettingsAsync(node, "ejected");
            await node.BashAsync("kubeadm certs renew all");
            Assert.Equal(containers, await ContainersAsync(node));
            await before.IsKeptAsync(added);
        });

    [Fact]
    [Trait("Category", "Full")]
    public async Task Node_OfTheOldestRelease_IsAdoptedAbortedAndEjected() =>
        await nodes.WithKubernetesAsync(await KubernetesRelease.OldestAsync(Log.Progress, Cancellation), () =>
            nodes.WithNodesAsync(["adopted2"], async added =>
            {
                var node = added[0];
                await InstallAsync(nodes.Toolchain, $"{node.Address}:6443", added, []);
                var (files, containers) = (await FilesAsync(added), await ContainersAsync(node));

                await RunAsync(node, "adopt", "start", "--yes");
                await RunAsync(node, "adopt", "abort", "--yes");

                await IsKubeadmsAsync(added);
                Assert.Equal(files, await FilesAsync(added));

                await RunAsync(node, "adopt", "start", "--yes");
                await IsHealthyAsync(node);
                await RunAsync(node, "eject", "--yes");

                await IsKubeadmsAsync(added);
                Assert.Equal(containers, await ContainersAsync(node));
            })
        );

    [Fact]
    [Trait("Category", "Full")]
    public Task Node_WhoseNewApiServerFails_ReturnsToItsFiles() => nodes.WithNodesAsync(["adopted3"], async added =>
        {
            var node = added[0];
            await InstallAsync(nodes.Toolchain, $"{node.Address}:6443", added, []);
            var (files, objects) = (await FilesAsync(added), await ObjectsAsync(node));
            await node.BashAsync(
                "echo 'spec: {rollout: {verifyTimeout: 40s}, apiServer: {extraArgs: {tls-min-version: none}}}' > /root/patch.yaml"
            );

            var failed = await node.CpctlAsync("adopt", "start", "--yes", "--patch", "/root/patch.yaml");

            failed.FailsWith(1, "unknown tls version", "The node runs kubeadm's files again.");
            Assert.Equal(files, await FilesAsync(added));
            await RunAsync(node, "adopt", "abort", "--yes");
            await IsKubeadmsAsync(added);
            Assert.Equal(objects, await ObjectsAsync(node));
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Cluster_ThatCpctlMade_IsEjectedAndJoinedByKubeadm() => nodes.WithNodesAsync(["ejected1", "ejected2"], async added =>
        {
            var (node, joining) = (added[0], added[1]);
            await nodes.Installer.BootstrapAsync(node, file => file["spec"]!.AsObject().Remove("podNetwork"), Cancellation);
            await node.KubectlAsync("create secret generic password --from-literal=value=hunter2");
            await IsHealthyAsync(node);

            await RunAsync(node, "eject", "--yes");

            await IsKubeadmsAsync([node]);
            Assert.Equal("hunter2", await node.KubectlAsync("get secret password -o jsonpath='{.data.value}' | base64 -d"));
            await joining.BashAsync(
                $"{(await node.BashAsync("kubeadm token create --print-join-command")).Trim()} --skip-phases=preflight"
            );
            await node.KubectlAsync("-n kube-system rollout status daemonset/kube-proxy --request-timeout=0 --timeout=3m");
            await InstalledNodes.WaitReadyAsync(node, 2, RolloutSteps.WaitLimit, Cancellation);
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Node_WithAPatchAndShortCertificates_IsAdoptedUnlessTheyHaveExpired() => nodes.WithNodesAsync(["adopted4"], async added =>
        {
            var node = added[0];
            await InstallAsync(nodes.Toolchain, $"{node.Address}:6443", added, []);
            await node.BashAsync(
                """
                cd /root; mkdir patches
                kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get cm kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' > kubeadm.yaml
                echo '[{"op": "add", "path": "/spec/containers/0/command/-", "value": "--v=3"}]' > patches/kube-scheduler+json.json
                printf -- '---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\npatches: {directory: /root/patches}\n' >> kubeadm.yaml
                kubeadm init phase control-plane scheduler --config kubeadm.yaml
                """
            );
            await RenewAsync("1s");
            await Eventually.HoldsAsync("a refusal", RolloutSteps.WaitLimit, async () =>
                await node.CpctlAsync("adopt", "start", "--dry-run") is var plan
                && plan.ExitCode == 3
                && plan.Output.Contains("cpctl certs renew --kubeadm", StringComparison.Ordinal)
                    ? null
                    : plan.Output + plan.Error
            );
            await RenewAsync("24h");
            await Eventually.ExitsWithZeroAsync("a plan", RolloutSteps.WaitLimit, () => node.CpctlAsync("adopt", "plan"));

            await RunAsync(node, "adopt", "start", "--yes");

            await IsHealthyAsync(node);
            await node.BashAsync("openssl x509 -checkend 2592000 -in /etc/kubernetes/pki/apiserver.crt; pgrep -f 'kube-scheduler .*--v=3'");

            Task RenewAsync(string validity) =>
                node.BashAsync(
                    $"cd /root; sed -i 's/^certificateValidityPeriod:.*/certificateValidityPeriod: {validity}/' kubeadm.yaml; kubeadm certs renew all --config kubeadm.yaml"
                );
        });

    private static void Customize(JsonObject configuration)
    {
        var server = configuration["apiServer"]!;
        server["certSANs"]!.AsArray().Add((JsonNode)"api.example.org");
        var flags = server["extraArgs"]!;
        flags["encryption-provider-config"] = "/etc/kubernetes/keys/keys.yaml";
        flags["audit-policy-file"] = "/etc/kubernetes/keys/audit.yaml";
        flags["audit-log-path"] = "/var/log/audit/kube.log";
        flags["service-account-issuer"] = "https://tokens.example.org";
        flags["api-audiences"] = "https://tokens.example.org,shop";
        server["extraVolumes"] = JsonNode.Parse(
            """
            [
              {"name": "keys", "hostPath": "/etc/kubernetes/keys", "mountPath": "/etc/kubernetes/keys", "readOnly": true},
              {"name": "log", "hostPath": "/var/log/audit", "mountPath": "/var/log/audit"}
            ]
            """
        );
    }

    /// <param name="name">Of a ConfigMap that the check creates.</param>
    private static async Task KeepsItsSettingsAsync(Node node, string name)
    {
        await node.KubectlAsync($"--tls-server-name api.example.org create configmap {name}");
        Assert.Equal("hunter2", await node.KubectlAsync("get secret password -o jsonpath='{.data.value}' | base64 -d"));
        Assert.Equal(
            "k8s:enc:aescbc:v1:key1:",
            await node.EtcdctlAsync($"get /registry/configmaps/default/{name} --print-value-only | head -c 23")
        );
        await node.BashAsync($"grep -q '\"name\":\"{name}\"' /var/log/audit/kube.log");
        Assert.Contains(
            """{"aud":["https://tokens.example.org","shop"]""",
            await node.KubectlAsync("create token default | cut -d. -f2 | basenc -d --base64url 2> /dev/null; true"),
            StringComparison.Ordinal
        );
    }
}
