using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Checks;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.Upgrades;
using Cpctl.TestSupport;

namespace Cpctl.Adoption.Tests.Doctor;

/// <summary>Changes to a sound cluster: faults that `cpctl doctor` must find, and harmless ones that it must not report.</summary>
internal static class PlantedFaults
{
    private const string Pki = KubeadmFolder.Pki;

    /// <summary>How each fault is planted, and the beginning of "severity check", a part of the message and a part of the remedy.</summary>
    internal static readonly Dictionary<string, (Action<ExaminedCluster> Plant, string Kind, string Message, string Remedy)> Faults = new()
    {
        ["dead kubelet"] = (c => c.Machine = new("unknown flag", [], []), "Error kubelet", "cp1: unknown flag", "journalctl"),
        ["changed address"] = (c => c.Machine = new(null, [IPAddress.Parse("10.0.0.7")], []), "Error address", "10.0.0.7", "static"),
        ["full disk"] = (c => c.Machine = Failing("disk-space"), "Error host", "cp1: wrong", "mend"),
        ["finding that a kubelet runs with"] = (c => c.Machine = Failing("cgroups"), "Notice host", "cp1: wrong", "mend"),
        ["pending request"] = (c => c.AddRequest("w9", 5), "Warning certificate-requests", "is pending on w9", "certificate approve"),
        ["new request"] = (c => c.AddRequest("w9", 0), "Notice certificate-requests", "serving certificate", "certificate approve"),
        ["dead APIService"] = (
            c =>
                c.ApiServices = JsonNode
                    .Parse("""{"items":[{"metadata":{"name":"v1.a"},"status":{"conditions":[{"type":"Available","status":"False"}]}}]}""")!
                    .AsObject(),
            "Warning api-services",
            "v1.a is not available",
            "delete apiservice"
        ),
        ["certificate for 50 days"] = (
            c => c.Files.WriteLeaf("apiserver", "ca", 50),
            "Notice certificates",
            "in 50 days",
            "renew --kubeadm`"
        ),
        ["certificate for 20 days"] = (
            c => c.Files.WriteLeaf("etcd/peer", "etcd/ca", 20),
            "Warning certificates",
            "peer.crt",
            "renew --kubeadm`"
        ),
        ["new certificate for a day"] = (c => c.Files.WriteLeaf("apiserver", "ca", 1, 0), "Error certificates", "in 1 day", "certs renew"),
        ["expired kubeconfig"] = (c => c.Files.WriteKubeconfig("scheduler", -1), "Error certificates", "expired at", "renew --kubeadm`"),
        ["certificate of tomorrow"] = (
            c => c.Files.WriteLeaf("apiserver", "ca", 300, -1),
            "Error certificates",
            "not valid before",
            "clock"
        ),
        ["wrong authority"] = (c => c.Files.WriteLeaf("apiserver", "etcd/ca"), "Error certificates", "not signed by", "renew apiserver`"),
        ["missing certificate"] = (
            c => File.Delete(c.Files.Paths.At($"{Pki}/etcd/server.crt")),
            "Error certificates",
            "is missing",
            "init phase certs etcd-server "
        ),
        ["readable key"] = (
            c => File.SetUnixFileMode(c.Files.Paths.At($"{Pki}/ca.key"), FileModes.Secret | UnixFileMode.OtherRead),
            "Warning certificates",
            "ca.key: its mode 0604",
            "chmod"
        ),
        ["old authority"] = (
            c =>
            {
                c.Files.WriteAuthority("front-proxy-ca", daysLeft: 200);
                c.Files.WriteLeaf("front-proxy-client", "front-proxy-ca");
            },
            "Warning certificates",
            "front-proxy-ca.crt expires in 200 days",
            "can't renew a CA"
        ),
        ["authority without its key"] = (
            c =>
            {
                c.Files.WriteLeaf("apiserver", "ca", 20);
                File.Delete(c.Files.Paths.At($"{Pki}/ca.key"));
            },
            "Warning certificates",
            "apiserver.crt",
            "have its authority issue"
        ),
        ["embedded kubelet certificate"] = (
            c => c.Files.WriteKubeconfig("kubelet", 20),
            "Warning certificates",
            "kubelet.conf",
            "kubelet-finalize"
        ),
        ["kubelet does not rotate"] = (c => c.Files.WriteRotatedKubelet(20), "Warning certificates", "kubelet.conf", "journalctl"),
        ["member without Node"] = (
            c => c.Nodes.RemoveAt(2),
            "Warning etcd-members",
            "cp3 at https://10.0.0.3:2380",
            "remove 0000000000000003`"
        ),
        ["Node without member"] = (c => c.Members.RemoveAt(2), "Warning etcd-members", "Node cp3 has no etcd member", "kubeadm join"),
        ["learner"] = (
            c => c.ChangeInfo(3, info => info with { IsLearner = true }),
            "Warning etcd-members",
            "learner cp3",
            "member promote"
        ),
        ["alarm"] = (c => c.Alarms.Add(new(2, EtcdAlarmKind.NoSpace)), "Error etcd-alarms", "alarm NoSpace", "etcdctl compact"),
        ["alarm in a status"] = (
            c => c.ChangeStatus(1, status => status with { Errors = ["memberID:18 alarm:CORRUPT "] }),
            "Error etcd-alarms",
            "0000000000000012 has raised the alarm Corrupt",
            "hashkv"
        ),
        ["nearly full"] = (c => c.Series[EtcdObserver.Quota] = 210e6, "Error etcd-size", "quota of 210 MB", "--quota-backend-bytes"),
        ["no quota reported"] = (c => c.Series.Remove(EtcdObserver.Quota), "Unchecked etcd-size", "cp1 reports no quota", "again"),
        ["fragmented"] = (
            c => c.ChangeStatus(2, status => status with { DbSizeInUse = 50_000_000 }),
            "Warning etcd-fragmentation",
            "75 % of the 200 MB of etcd member cp2",
            "etcdctl defrag"
        ),
        ["mediocre disk"] = (c => c.Series[ExaminedCluster.SyncSum] = 20, "Notice etcd-disk", "20 ms", "SSD"),
        ["slow disk"] = (c => c.Series[ExaminedCluster.SyncSum] = 250, "Warning etcd-disk", "250 ms", "SSD"),
        ["etcd that loses writes"] = (
            c => Array.ForEach([1, 2, 3], number => c.ChangeStatus(number, status => status with { Version = "3.5.0" })),
            "Error etcd-release",
            "lose acknowledged writes",
            "imageTag"
        ),
        ["Node not Ready"] = (c => c.Nodes[1].Status!.Conditions = [], "Warning components", "Node cp2 is not Ready", "journalctl"),
        ["scheduler not ready"] = (
            c => c.ChangePod(2, "kube-scheduler", pod => pod with { IsReady = false }),
            "Warning components",
            "cp2 has no ready pod of kube-scheduler",
            "crictl"
        ),
        ["backup of a manifest"] = (
            c => Copy(c, "etcd.yaml.bak"),
            "Warning manifests",
            "etcd.yaml.bak is a second manifest of etcd",
            "move it"
        ),
        ["copy with a usual suffix"] = (c => Copy(c, "a.yaml"), "Warning manifests", "a.yaml is a second manifest of etcd", "move it"),
        ["no pod"] = (c => TemporaryNode.Write(c.Files.Paths.Manifest("notes"), "a: ["), "Warning manifests", "holds no pod", "move it"),
        ["missing manifest"] = (
            c => File.Delete(c.Files.Paths.Manifest("kube-scheduler")),
            "Error manifests",
            "no manifest of kube-scheduler",
            "phase control-plane scheduler "
        ),
        ["flag on one node"] = (
            c => c.SetFlags(2, "kube-apiserver", "--audit-log-maxage", "7"),
            "Warning flags",
            "--audit-log-maxage of kube-apiserver differs between nodes: not set on cp1, cp3; \"7\" on cp2",
            "kubeadm-config"
        ),
        ["secret flag"] = (c => c.SetFlags(1, "etcd", "--password=hunter2"), "Warning flags", ": (hidden) on cp1; not set", "extraArgs"),
        ["unfinished upgrade"] = (
            c => c.ChangePod(3, "kube-scheduler", pod => pod with { Image = "k/kube-scheduler:v1.30.3" }),
            "Warning version-skew",
            "1.30.3 in kube-scheduler on cp3; 1.31.4 in",
            "kubeadm upgrade node"
        ),
        ["two minors apart"] = (
            c => c.ChangePod(3, "kube-scheduler", pod => pod with { Image = "k/kube-scheduler:v1.29.4" }),
            "Error version-skew",
            "1.29.4",
            "kubeadm upgrade node"
        ),
        ["old kubelet"] = (c => c.Nodes[3].Status!.NodeInfo!.KubeletVersion = "v1.27.1", "Warning version-skew", "w9: API server", "v1.31"),
        ["new kubelet"] = (
            c => c.Nodes[3].Status!.NodeInfo!.KubeletVersion = "v1.32.0",
            "Warning version-skew",
            "must not be newer",
            "v1.31"
        ),
        ["API of the next minor"] = (
            c => c.RemovedApis.Add(new RemovedApiUsage(RemovedApiTable.Between(31, 32).First(), 0, Requested: true)),
            "Warning removed-apis",
            "v1.32 no longer serves it",
            "flowcontrol.apiserver.k8s.io/v1 "
        ),
        ["no encryption"] = (
            c => c.Files.WriteManifest("kube-apiserver"),
            "Warning encryption",
            "stores Secrets unencrypted",
            "provider-config"
        ),
        ["identity first"] = (
            c => c.Files.WriteEncryption("[{resources: ['*.*'], providers: [{identity: {}}, {aescbc: {keys: []}}]}]"),
            "Warning encryption",
            "stores Secrets unencrypted",
            "not identity"
        ),
        ["only ConfigMaps encrypted"] = (
            c => c.Files.WriteEncryption("[{resources: [configmaps], providers: [{aescbc: {keys: []}}]}]"),
            "Warning encryption",
            "stores Secrets unencrypted",
            "for secrets"
        ),
        ["old Secrets"] = (c => c.Secrets = new(40, 3, true), "Warning encryption", "3 of the 40", "kubectl replace"),
        ["many Secrets"] = (c => c.Secrets = new(500, 0, false), "Notice encryption", "only the first 500", "kubectl replace"),
        ["no snapshot"] = (c => c.Series[ExaminedCluster.Snapshots] = 0, "Warning backup", "have sent 0 snapshots", "cpctl backup create"),
        ["one snapshot in a month"] = (c => c.Series[ExaminedCluster.Snapshots] = 1, "Warning backup", "up to 30 days", "--ignore backup"),
    };

    internal static readonly Dictionary<string, Action<ExaminedCluster>> Harmless = new()
    {
        ["nothing"] = _ => { },
        ["request of a removed node"] = c => c.AddRequest("gone", 5),
        ["request that a later one replaced"] = c => Array.ForEach([20, 5], age => c.AddRequest("w9", age, isApproved: age == 5)),
        ["files named after their node"] = c => Array.ForEach([1, 2, 3], n => c.SetFlags(n, "kube-apiserver", $"--etcd-certfile=/cp{n}")),
        ["audit logs of both slots"] = c =>
            Array.ForEach([1, 2, 3], n => c.SetFlags(n, "kube-apiserver", $"--secure-port=644{n}", $"--audit-log-path=/audit-644{n}.log")),
        ["etcd as a service without TLS between peers"] = c =>
        {
            File.Delete(c.Files.Paths.Manifest("etcd"));
            File.Delete(c.Files.Paths.At($"{Pki}/etcd/peer.crt"));
            TemporaryNode.Write(
                c.Files.Paths.At("etc/systemd/system/etcd.service"),
                "[Service]\nExecStart=/usr/bin/etcd --listen-client-urls=https://127.0.0.1:2379\n"
            );
            c.Pods.RemoveAll(pod => pod.Component == "etcd");
            c.Members.Add(ExaminedCluster.Member(7));
        },
        ["renewed certificate that begins with its old authority"] = c => c.Files.WriteLeaf("apiserver", "ca", 360, daysOld: 3300),
        ["kubelet before its rotation"] = c => c.Files.WriteRotatedKubelet(daysLeft: 40),
        ["hidden copy of a manifest"] = c => Copy(c, ".etcd.yaml.swp"),
        ["another static pod"] = c => c.Files.WriteManifest("kube-vip"),
        ["member with another name"] = c => c.ChangeInfo(1, info => info with { Name = "first" }),
        ["kubelet three minors behind"] = c => c.Nodes[3].Status!.NodeInfo!.KubeletVersion = "v1.28.0",
        ["external etcd"] = c =>
        {
            c.Files.WriteManifest(
                "kube-apiserver",
                "--etcd-servers=https://etcd.invalid:2379",
                $"--encryption-provider-config={Pki}/encryption.yaml"
            );
            File.Delete(c.Files.Paths.Manifest("etcd"));
            File.Delete(c.Files.Paths.At($"{Pki}/etcd/server.crt"));
            c.Pods.RemoveAll(pod => pod.Component == "etcd");
            c.Members.Add(ExaminedCluster.Member(7));
        },
    };

    private static MachineFacts Failing(string check) => new(null, [], [Finding.Error("wrong", "mend") with { Check = check }]);

    private static void Copy(ExaminedCluster cluster, string name) =>
        File.Copy(cluster.Files.Paths.Manifest("etcd"), Path.Combine(cluster.Files.Paths.ManifestsDirectory, name));
}
