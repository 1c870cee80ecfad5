using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;
using static Cpctl.Adoption.Tests.Doctor.PlantedFaults;

namespace Cpctl.Adoption.Tests.Doctor;

/// <summary>The rules of `cpctl doctor`: one planted fault gives one finding, and a sound cluster none.</summary>
[Trait("Category", "Unit")]
public sealed class DoctorCheckRunnerTests : IDisposable
{
    private readonly ExaminedCluster _cluster = new();

    public static TheoryData<string> FaultNames => [.. Faults.Keys];

    public static TheoryData<string> HarmlessNames => [.. Harmless.Keys];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [MemberData(nameof(FaultNames))]
    public void OneFault_GivesOneFindingWithItsRemedy(string name)
    {
        var fault = Faults[name];
        fault.Plant(_cluster);

        var finding = Assert.Single(_cluster.Findings());

        Assert.Equal(fault.Kind, $"{finding.Severity} {finding.Check}");
        Assert.Contains(fault.Message, finding.What, StringComparison.Ordinal);
        Assert.Contains(fault.Remedy, finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(HarmlessNames))]
    public void SoundCluster_HasNoFinding(string name)
    {
        Harmless[name](_cluster);

        Assert.Empty(_cluster.Findings());
    }

    [Fact]
    public void SeveralFaults_TheWorstAndTheSoonestComeFirst()
    {
        _cluster.Files.WriteLeaf("apiserver", "ca", 50);
        _cluster.Files.WriteKubeconfig("admin", 25);
        _cluster.Files.WriteKubeconfig("scheduler", 10);
        _cluster.Alarms.Add(new(1, EtcdAlarmKind.NoSpace));

        Assert.Collection(
            _cluster.Findings().Select(finding => finding.What),
            first => Assert.Contains("alarm", first, StringComparison.Ordinal),
            second => Assert.Contains("scheduler.conf", second, StringComparison.Ordinal),
            third => Assert.Contains("admin.conf", third, StringComparison.Ordinal),
            last => Assert.Contains("apiserver.crt", last, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void MemberThatIsDown_IsCriticalAndItsDataIsNotChecked()
    {
        _cluster.Members[0] = _cluster.Members[0] with { Status = null, ServesQuorumReads = false, Problem = "connection refused" };

        var findings = _cluster.Findings();

        Assert.Equal(
            (Severity.Error, "etcd member cp1 (0000000000000001) is unhealthy: connection refused"),
            (findings[0].Severity, findings[0].What)
        );
        Assert.All(findings.Skip(1), finding => Assert.Equal(Severity.Unchecked, finding.Severity));
        Assert.Equal(["etcd-size", "etcd-fragmentation", "etcd-disk", "etcd-release", "backup"], findings.Skip(1).Select(one => one.Check));
    }

    [Theory]
    [InlineData("no snapshot", "", ExitCode.Failed)]
    [InlineData("no snapshot", "backup", ExitCode.Done)]
    [InlineData("no quota reported", "", ExitCode.Unreachable)]
    [InlineData("mediocre disk", "", ExitCode.Done)]
    [InlineData("alarm", "backup", ExitCode.Failed)]
    public void ExitCode_FollowsTheWorstFinding(string fault, string ignored, ExitCode expected)
    {
        Faults[fault].Plant(_cluster);

        Assert.Equal(expected, DoctorCheckRunner.Of(_cluster.Facts(), [ignored]).ExitCode);
    }

    [Fact]
    public void NodeOfCpctl_Sound_HasNoFinding()
    {
        BecomeCpctl();
        _cluster.SetFlags(1, "kube-apiserver", "--secure-port=6444", "--audit-policy-file=/var/lib/cpctl/config/kube-apiserver-r1/a.yaml");
        _cluster.SetFlags(2, "kube-apiserver", "--secure-port=6445", "--audit-policy-file=/var/lib/cpctl/config/kube-apiserver-r3/a.yaml");
        _cluster.SetFlags(3, "kube-apiserver", "--secure-port=6444", "--audit-policy-file=/var/lib/cpctl/config/kube-apiserver-r3/a.yaml");

        Assert.Empty(_cluster.Findings());
    }

    [Fact]
    public void NodeOfCpctl_Faults_HaveTheRemediesOfCpctl()
    {
        var controlPlane = BecomeCpctl();
        controlPlane.Spec.Backup = null;
        controlPlane.Status!.Conditions =
        [
            new Condition
            {
                Type = "Degraded",
                Status = "True",
                Message = "cp2 is silent",
            },
        ];
        File.WriteAllText(_cluster.Files.Paths.At($"{KubeadmFolder.Pki}/apiserver.crt"), "");
        Array.ForEach(["fragmented", "nearly full", "alarm in a status", "old Secrets", "flag on one node"], name =>
            Faults[name].Plant(_cluster)
        );

        var findings = _cluster.Findings();

        Assert.Equal(
            ["certificates", "etcd-alarms", "etcd-size", "etcd-fragmentation", "components", "flags", "encryption", "backup"],
            findings.Select(finding => finding.Check)
        );
        Assert.All(findings, finding => Assert.Contains("`cpctl ", finding.Remedy, StringComparison.Ordinal));
    }

    [Fact]
    public void NodeOfCpctl_StaleStatus_IsNotTakenForHealth()
    {
        BecomeCpctl();
        _cluster.Own = new(null, "the status is old");

        Assert.Equal(["Unchecked components", "Unchecked backup"], _cluster.Findings().Select(one => $"{one.Severity} {one.Check}"));
    }

    /// <summary>Replaces kubeadm's certificates by those that an agent writes.</summary>
    private ControlPlane BecomeCpctl()
    {
        var (paths, time) = (_cluster.Files.Paths, new FakeTimeProvider(ReportedCluster.Now));
        var settings = new PkiSettings { Endpoint = "lb.invalid:6443" };
        var signers = SignerSet.Create(settings, time);
        var identity = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, signers.ClusterId, settings.Endpoint);
        Directory.Delete(paths.PkiDirectory, recursive: true);
        Array.ForEach(Directory.GetFiles(paths.KubernetesDirectory), File.Delete);
        identity.Save(paths);
        NodeCredentials.EnsureControlPlane(signers, settings, identity, paths, time);
        _cluster.Files.WriteEncryption("[{resources: [secrets], providers: [{secretbox: {keys: []}}]}]");

        var controlPlane = ReportedCluster.ReportedControlPlane();
        controlPlane.Spec.Backup = new BackupSpec { Schedule = "0 * * * *" };
        _cluster.Own = new(new CpctlApiObjects(controlPlane, [ReportedCluster.Node("cp1")]));
        return controlPlane;
    }
}
