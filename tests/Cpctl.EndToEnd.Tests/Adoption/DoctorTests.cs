using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.FromWorkstation;
using Cpctl.EndToEnd.Tests.Recovery;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>`cpctl doctor` finds nothing on a sound node, and each fault that is planted on a node of kubeadm.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Full")]
public sealed class DoctorTests(FreshNodes nodes)
{
    private const string Shell = $$"""
        set -e
        export KUBECONFIG=/etc/kubernetes/admin.conf ETCDCTL_API=3
        cd /etc/kubernetes
        ctl() { {{NodeCommands.Etcdctl}} --command-timeout 60s "$@"; }
        size() { ctl endpoint status -w fields | awk '/"DBSize"/ {print $3}'; }
        fill() { while [ $(size) -lt $1 ] && head -c 500000 /dev/zero | tr '\0' x | ctl put /fill/$(date +%s%N) > /dev/null; do :; done; }
        node() { echo '{"apiVersion":"v1","kind":"Node","metadata":'"$1"',"status":{"nodeInfo":{"kubeletVersion":"'$2'"} } }' | kubectl create -f -; }

        """;

    /// <summary>Each fault with the words of its finding, and how it is removed. A second node exists only as objects in the API.</summary>
    private static readonly (string Plant, string Finding, string Undo)[] Faults =
    [
        (
            """
            printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: %s\ncertificateValidityPeriod: 24h\n' \
              $(kubeadm version -o short) > /root/short.yaml
            kubeadm certs renew front-proxy-client --config /root/short.yaml
            """,
            "critical certificates: /etc/kubernetes/pki/front-proxy-client.crt expires in less than a day",
            "kubeadm certs renew front-proxy-client"
        ),
        ("chmod 644 pki/ca.key", "warning certificates: /etc/kubernetes/pki/ca.key: its mode 0644", "chmod 600 pki/ca.key"),
        (
            "cp manifests/kube-scheduler.yaml manifests/kube-scheduler.yaml.bak",
            "kube-scheduler.yaml.bak is a second manifest of kube-scheduler",
            "rm manifests/kube-scheduler.yaml.bak"
        ),
        (
            "ctl member add ghost --learner --peer-urls https://127.0.0.1:2390",
            "at https://127.0.0.1:2390 belongs to no Node",
            "ctl member remove $(ctl member list | grep unstarted | cut -d, -f1)"
        ),
        ("""node '{"name":"old"}' v1.20.3""", "warning version-skew: old: API server", "kubectl delete node old"),
        (
            """node '{"name":"cp2","labels":{"node-role.kubernetes.io/control-plane":""} }' $(kubeadm version -o short)""",
            "the control-plane Node cp2 has no etcd member",
            "kubectl delete node cp2"
        ),
        (
            """
            node '{"name":"cp3"}' $(kubeadm version -o short)
            sed -e 's/^  name: .*/&-cp3\n  annotations: {kubernetes.io\/config.mirror: x}/' -e 's/^spec:/&\n  nodeName: cp3/' \
              -e 's/--leader-elect=true/--leader-elect=false/' manifests/kube-scheduler.yaml | kubectl create -f -
            """,
            "warning flags: --leader-elect of kube-scheduler differs between nodes",
            "kubectl -n kube-system delete pod kube-scheduler-cp3 --force; kubectl delete node cp3"
        ),
        (
            """ctl put /registry/secrets/default/old '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"old","namespace":"default","uid":"1"} }'""",
            "etcd holds unencrypted Secrets: 1 of",
            "kubectl get secrets -A -o json | kubectl replace -f -"
        ),
        (
            """
            echo '{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","metadata":{"name":"v1.dead.example.com"},
              "spec":{"group":"dead.example.com","version":"v1","groupPriorityMinimum":1,"versionPriority":1,
              "service":{"namespace":"default","name":"absent"} } }' | kubectl create -f -
            """,
            "warning api-services: the APIService v1.dead.example.com",
            "kubectl delete apiservice v1.dead.example.com"
        ),
        (
            "echo KUBELET_EXTRA_ARGS=--retired >> /etc/default/kubelet; systemctl restart kubelet",
            "unknown flag: --retired",
            "sed -i '$d' /etc/default/kubelet; systemctl restart kubelet"
        ),
        ("kubectl get --raw /apis/networking.k8s.io/v1beta1/servicecidrs", "removed-apis: networking.k8s.io/v1beta1 servicecidrs", ""),
        ("fill 109000000", "critical etcd-size: the database of etcd member doctor1", ""),
        ("fill 200000000", "has raised the alarm NoSpace", ""),
        (
            """
            ctl del --prefix /fill/
            ctl compact --physical $(ctl endpoint status -w fields | awk '/"Revision"/ {print $3}')
            # etcd counts freed pages only at later commits, and the alarm rejects every put.
            ctl role add commit; ctl role delete commit
            """,
            "warning etcd-fragmentation:",
            "ctl defrag; ctl alarm disarm"
        ),
    ];

    [Fact]
    public Task Doctor_NodeOfKubeadm_FindsEachPlantedFaultAndNothingElse() => nodes.WithNodeAsync("doctor1", async node =>
        {
            await KubeadmCluster.InstallAsync(node, nodes.Toolchain, AllowFaults);
            await FindsAsync(node, "warning backup: there is no sign of regular backups");
            await node.BashAsync(Shell + "ctl snapshot save /root/snapshot.db");
            await FindsNothingAsync(node);

            foreach (var (plant, finding, undo) in Faults)
            {
                Assert.DoesNotContain(finding, (await DoctorAsync(node)).Findings, StringComparison.Ordinal);
                await node.BashAsync(Shell + plant);
                await FindsAsync(node, finding);
                await node.BashAsync(Shell + undo);
            }

            await FindsNothingAsync(node);
            await node.BashAsync("kill -STOP $(pidof etcd)");
            await FindsAsync(node, "critical etcd-members: no etcd member answers", "unchecked encryption:", "unchecked backup:");
        });

    [Fact]
    public Task Renew_ExpiredCertificates_BringsTheNodeBackWithTheSameNamesAndKeys() =>
        nodes.WithWorkstationAsync(async workstation =>
        {
            const string Identity = "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -subject -pubkey -ext subjectAltName";
            var node = await workstation.AddAsync("doctor3", isBare: false, TestContext.Current.CancellationToken);
            await workstation.WriteAsync([node]);
            await KubeadmCluster.InstallAsync(node, nodes.Toolchain, AllowFaults);
            await node.BashAsync(
                $$"""
                set -e; cd /root
                printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: %s\ncertificateValidityPeriod: 1s\n' \
                  $(kubeadm version -o short) > short.yaml
                kubeadm certs renew all --config short.yaml
                own=/var/lib/kubelet/pki/kubelet-client-current.pem
                openssl x509 -in $own -x509toreq -signkey $own -copy_extensions copy -ext keyUsage,extendedKeyUsage |
                  openssl x509 -req -copy_extensions copy -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -days 0 > kubelet.pem
                openssl pkey -in $own >> kubelet.pem
                cat kubelet.pem > $own
                {{Identity}} > identity
                """
            );
            await FindsAsync(node, "critical certificates: /etc/kubernetes/kubelet.conf", "critical api:");

            // Stop the kubelet and its containers, as they are after a boot with these certificates.
            await node.BashAsync("systemctl stop kubelet; ctr -n k8s.io tasks ls -q | xargs -n1 ctr -n k8s.io tasks kill -s 9 || true");
            await FindsAsync(node, "critical kubelet: doctor3: the kubelet does not run");
            Assert.Contains("cpctl certs renew --kubeadm", (await node.CpctlAsync("adopt", "plan")).Output, StringComparison.Ordinal);

            var run = await workstation.CpctlAsync("certs", "renew", "--kubeadm", "--cluster-file", "cluster.yaml");

            run.Says(0, "(over ssh)", "doctor3 has renewed", "the API server of doctor3 works");
            await node.BashAsync($"{Identity} | diff /root/identity - && ls /var/backups/cpctl-*/etc/kubernetes/admin.conf");
            await FindsNothingAsync(node, "--ignore", "backup");

            // The fixture encrypts with two keys, which is now the only obstacle.
            (await node.CpctlAsync("adopt", "plan")).Says(3, "written with different keys");
            await node.BashAsync($"sed -i '/\\[configmaps\\]/,$d' {KubeadmCluster.Encryption} && cpctl adopt plan");
        });

    [Fact]
    public Task Doctor_NodeOfCpctl_FindsOnlyThatNoBackupsAreScheduled() => nodes.WithNodesAsync(["doctor2"], async added =>
        {
            await nodes.Installer.BootstrapAsync(added[0], cancellationToken: TestContext.Current.CancellationToken);

            await FindsAsync(added[0], "warning backup: no backups are scheduled");
            await FindsNothingAsync(added[0], "--ignore", "backup");
        });

    /// <summary>Gives etcd a quota that a test can fill, and serves an API whose removal is announced.</summary>
    private static void AllowFaults(JsonObject configuration)
    {
        configuration["etcd"]!["local"]!["extraArgs"] = new JsonObject { ["quota-backend-bytes"] = "120000000" };
        configuration["apiServer"]!["extraArgs"]!["runtime-config"] = "networking.k8s.io/v1beta1=true";
    }

    private static Task FindsAsync(Node node, params string[] expected) =>
        Eventually.HoldsAsync(expected[0], TimeSpan.FromMinutes(2), async () =>
            (await DoctorAsync(node)).Findings is var found && expected.All(one => found.Contains(one, StringComparison.Ordinal))
                ? null
                : $"the findings are: {found}"
        );

    /// <summary>The exit code allows notices, because the disk of a test machine may be slow.</summary>
    private static Task FindsNothingAsync(Node node, params string[] arguments) =>
        Eventually.HoldsAsync("no fault", TimeSpan.FromMinutes(3), async () =>
            await DoctorAsync(node, arguments) is { ExitCode: not 0 } run ? $"the findings are: {run.Findings}" : null
        );

    private static async Task<(int ExitCode, string Findings)> DoctorAsync(Node node, params string[] arguments)
    {
        var run = await node.CpctlAsync(["doctor", "-o", "json", .. arguments]);
        var findings = JsonNode.Parse(run.Output)!["findings"]!.AsArray();
        return (run.ExitCode, string.Join('\n', findings.Select(one => $"{one!["severity"]} {one["check"]}: {one["message"]}")));
    }
}
