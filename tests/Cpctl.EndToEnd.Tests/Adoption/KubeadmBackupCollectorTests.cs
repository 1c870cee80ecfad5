using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Recovery;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>A node of kubeadm is backed up as it is, and cpctl restores that one file on a bare machine.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Full")]
public sealed class KubeadmBackupCollectorTests(FreshNodes nodes)
{
    private const string Files = "find /etc/kubernetes -type f | sort | xargs sha256sum";

    private const string Objects = """
        -n shop get secret/password configmap/prices -o jsonpath='{range .items[*]}{.metadata.uid} {.data}{"\n"}{end}'
        """;

    private static readonly string[] Bundle = [CarriedFiles.Bundle, "--identity", CarriedFiles.Key];

    [Fact]
    public Task Backup_NodeOfKubeadm_IsDrilledThereAndRestoredElsewhere() =>
        nodes.WithNodesAsync(["protected1", "protected2"], machines => BackUpAndRestoreAsync(machines[0], machines[1]));

    private async Task BackUpAndRestoreAsync(Node old, Node fresh)
    {
        await old.BashAsync(
            """
            mkdir -p /etc/kubernetes/pki; cd /etc/kubernetes/pki
            echo '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "None"}]}' > audit.yaml
            echo 'hunter2,clerk,1' > tokens.csv
            """
        );
        await KubeadmCluster.InstallAsync(old, nodes.Toolchain, Customize);
        await old.KubectlAsync("create namespace shop");
        await old.KubectlAsync("-n shop create secret generic password --from-literal=value=hunter2");
        await old.KubectlAsync("-n shop create configmap prices --from-literal=tea=3");
        var token = await old.KubectlAsync(
            "-n shop create serviceaccount clerk > /dev/null; kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop create token clerk"
        );
        var (files, objects) = (await old.BashAsync(Files), await old.KubectlAsync(Objects));

        await CarriedFiles.CarryBundleAsync(old, fresh);
        var drill = (await old.CpctlAsync(["backup", "verify", .. Bundle, "--drill"])).EnsureSuccess().Output;

        Assert.Matches(@"gives (?<all>[1-9]\d*) of \k<all> Secrets; \k<all> are encrypted", drill);
        Assert.Equal(files, await old.BashAsync(Files));
        var running = await fresh.CpctlAsync(["restore", .. Bundle, "--yes"]);
        Assert.Contains("the cluster in this backup still runs", running.Error, StringComparison.Ordinal);
        await old.KillAsync(TestContext.Current.CancellationToken);

        var plan = (await fresh.CpctlAsync(["restore", .. Bundle, "--dry-run"])).EnsureSuccess().Output;
        Assert.Equal(
            ["the endpoint", "--token-auth-file of"],
            plan.Split('\n')
                .Where(line => line.StartsWith("Left out: ", StringComparison.Ordinal))
                .Select(line => string.Join(' ', line.Split(' ')[2..4]))
        );
        (await fresh.CpctlAsync(["restore", .. Bundle, "--yes"])).EnsureSuccess();

        await ControlPlaneHealth.IsWholeAsync([fresh]);
        Assert.Equal(objects, await fresh.KubectlAsync(Objects));
        Assert.Contains("--event-ttl=2h", await fresh.ApiServerManifestsAsync(), StringComparison.Ordinal);
        Assert.Contains(
            "system:serviceaccount:shop:clerk",
            await fresh.BashAsync(
                $"kubectl -s https://127.0.0.1:6443 --tls-server-name api.example.org --certificate-authority /etc/kubernetes/pki/ca.crt --kubeconfig /dev/null --token {token} auth whoami"
            ),
            StringComparison.Ordinal
        );
        await Eventually.HoldsAsync("the ConfigMap is encrypted again", RolloutSteps.WaitLimit, async () =>
            await fresh.EtcdctlAsync("get /registry/configmaps/shop/prices --print-value-only | head -c 8") is var start
            && start == "k8s:enc:"
                ? null
                : "it is not"
        );
    }

    private static void Customize(JsonObject configuration)
    {
        var server = configuration["apiServer"]!;
        server["certSANs"] = new JsonArray("api.example.org");
        server["extraArgs"]!["event-ttl"] = "2h";
        server["extraArgs"]!["audit-policy-file"] = "/etc/kubernetes/pki/audit.yaml";
        server["extraArgs"]!["audit-log-path"] = "-";
        server["extraArgs"]!["token-auth-file"] = "/etc/kubernetes/pki/tokens.csv";
        server["extraArgs"]!["service-node-port-range"] = "20000-32767";
    }
}
