using System.Text.Json.Nodes;
using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.StaticPods.Upgrades;
using Cpctl.TestSupport;

namespace Cpctl.Adoption.Tests.Doctor;

/// <summary>A sound kubeadm cluster of three nodes and a worker, as cp1 observes it. Tests plant faults in it.</summary>
internal sealed class ExaminedCluster : IDisposable
{
    public const string SyncSum = "etcd_disk_wal_fsync_duration_seconds_sum";
    public const string Snapshots = EtcdObserver.Snapshots + ",grpc_service=\"etcdserverpb.Maintenance\",grpc_type=\"server_stream\"}";

    private static readonly int[] Numbers = [1, 2, 3];

    public KubeadmFolder Files { get; } = new(ReportedCluster.Now);

    public List<KubeNode> Nodes { get; } = [.. Numbers.Select(number => Node(number)), Node(9, isControlPlane: false)];

    public List<ComponentPod> Pods { get; } =
    [.. from number in Numbers from component in ComponentPod.Components select Pod(number, component)];

    public List<ObservedMember> Members { get; } = [.. Numbers.Select(Member)];

    public List<EtcdAlarm> Alarms { get; } = [];

    public List<RemovedApiUsage> RemovedApis { get; } = [];

    /// <summary>The series of the first member. The others have sent no snapshot.</summary>
    public Dictionary<string, double> Series { get; } = SeriesOf(snapshots: 30);

    public JsonObject CertificateRequests { get; } = new() { ["items"] = new JsonArray() };

    public JsonObject ApiServices { get; set; } = [];

    public MachineFacts Machine { get; set; } = new(null, [], []);

    public SecretEncryptionCounts Secrets { get; set; } = new(40, 0, IsComplete: true);

    public string? QuorumProblem { get; set; }

    public ObservationResult<CpctlApiObjects>? Own { get; set; }

    public ClusterView View =>
        new()
        {
            IsLinearizable = QuorumProblem is null,
            Problem = QuorumProblem,
            Members = Members,
            Alarms = Alarms,
        };

    public static KubeNode Node(int number, bool isControlPlane = true) =>
        new()
        {
            Metadata = new()
            {
                Name = isControlPlane ? $"cp{number}" : $"w{number}",
                Labels = isControlPlane ? new Dictionary<string, string> { ["node-role.kubernetes.io/control-plane"] = "" } : null,
            },
            Status = new()
            {
                Conditions = [new Condition { Type = "Ready", Status = "True" }],
                Addresses = [new NodeAddress { Type = "InternalIP", Address = $"10.0.0.{number}" }],
                NodeInfo = new() { KubeletVersion = "v1.31.4" },
            },
        };

    public static ObservedMember Member(int number) =>
        new(
            new EtcdMemberListEntry(
                (ulong)number,
                $"cp{number}",
                [$"https://10.0.0.{number}:2380"],
                [$"https://10.0.0.{number}:2379"],
                false
            ),
            new MemberStatus(7, (ulong)number, "3.5.30", 200_000_000, 150_000_000, 1, 3, 50, 50, false, 10, []),
            ServesQuorumReads: true,
            Problem: null
        );

    public void AddRequest(string node, int minutesOld, bool isApproved = false) =>
        CertificateRequests["items"]!
            .AsArray()
            .Add(
                JsonNode.Parse(
                    $$"""
                    {"metadata": {"creationTimestamp": "{{ReportedCluster.Now.AddMinutes(-minutesOld):O}}"},
                     "spec": {"signerName": "kubernetes.io/kubelet-serving", "username": "system:node:{{node}}"},
                     "status": {"conditions": [{{(isApproved ? "{\"type\": \"Approved\"}" : "")}}]} }
                    """
                )
            );

    public void SetFlags(int number, string component, params string[] flags) =>
        ChangePod(number, component, _ => Pod(number, component, flags));

    public void ChangePod(int number, string component, Func<ComponentPod, ComponentPod> change)
    {
        var index = Pods.FindIndex(pod => pod.Node == $"cp{number}" && pod.Component == component);
        Pods[index] = change(Pods[index]);
    }

    public void ChangeInfo(int number, Func<EtcdMemberListEntry, EtcdMemberListEntry> change) =>
        Members[number - 1] = Members[number - 1] with { Info = change(Members[number - 1].Info) };

    public void ChangeStatus(int number, Func<MemberStatus, MemberStatus> change) =>
        Members[number - 1] = Members[number - 1] with { Status = change(Members[number - 1].Status!) };

    public IReadOnlyList<Finding> Findings(params string[] ignored) => DoctorCheckRunner.Of(Facts(), ignored).Findings;

    public DoctorObservations Facts()
    {
        var node = DoctorLocalNode.Read(new NodeServices(TimeProvider.System, new FakeHost(), Files.Paths));
        return new DoctorObservations
        {
            Now = ReportedCluster.Now,
            Node = node,
            Machines = MachineRules.Of("cp1", new(Machine)),
            Certificates = new(node.InspectCertificates(ReportedCluster.Now)),
            SecretProvider = new(node.ApiServer is null ? "aescbc" : node.ReadSecretProvider()),
            Api = new ApiObservations
            {
                Version = new(new ReleaseVersion(1, 31, 4)),
                Nodes = new(Nodes),
                Pods = new(Pods),
                RemovedApis = new(RemovedApis),
                CertificateRequests = new(CertificateRequests),
                ApiServices = new(ApiServices),
                Own = Own,
            },
            Etcd = new EtcdFacts(
                new(View),
                Members
                    .Where(member => member.Status is not null)
                    .ToDictionary(
                        member => member.Id,
                        member => new ObservationResult<IReadOnlyDictionary<string, double>>(
                            member.Id == 1 ? Series : SeriesOf(snapshots: 0)
                        )
                    ),
                new(Secrets)
            ),
        };
    }

    public void Dispose() => Files.Dispose();

    private static Dictionary<string, double> SeriesOf(int snapshots) =>
        new()
        {
            [EtcdObserver.Quota] = 2147483648,
            [EtcdObserver.Started] = ReportedCluster.Now.AddDays(-30).ToUnixTimeSeconds(),
            [Snapshots] = snapshots,
            [SyncSum] = 2,
            ["etcd_disk_wal_fsync_duration_seconds_count"] = 1000,
        };

    private static ComponentPod Pod(int number, string component, params string[] flags)
    {
        string[] own =
            component == "etcd"
                ?
                [
                    $"--name=cp{number}",
                    $"--initial-cluster=list{number}",
                    .. number > 1 ? ["--initial-cluster-state=existing"] : Array.Empty<string>(),
                ]
                : [$"--advertise-address=192.0.2.{number}", $"--bind-address=10.0.0.{number}", "--peers=10.0.0.1,10.0.0.2,10.0.0.3"];
        return ComponentPod.Of(KubeadmFolder.Pod(component, [.. own, .. flags]))! with
        {
            Node = $"cp{number}",
            HostIp = $"10.0.0.{number}",
            IsReady = true,
        };
    }
}
