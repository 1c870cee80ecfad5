using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Verification;

namespace Cpctl.Updates.Tests.Verification;

/// <summary>Each way in which a test pod does not run, and what a person is told.</summary>
[Trait("Category", "Unit")]
public sealed class PodDiagnosisTests
{
    private static readonly PodStatus Pending = new() { Phase = "Pending" };
    private static readonly KubeNode Ready = Node(new Condition { Type = "Ready", Status = ConditionStatus.True });

    private static readonly KubeNode Lost = Node(
        new Condition
        {
            Type = "Ready",
            Status = ConditionStatus.Unknown,
            Reason = "NodeStatusUnknown",
            Message = "Kubelet stopped posting node status.",
        }
    );

    [Fact]
    public void Of_NoNodeTakesIt_QuotesTheScheduler()
    {
        var status = new PodStatus
        {
            Phase = "Pending",
            Conditions =
            [
                new Condition
                {
                    Type = "PodScheduled",
                    Status = ConditionStatus.False,
                    Message = "0/3 nodes are available: 3 node(s) had taint.",
                },
            ],
        };

        var problem = PodDiagnosis.Of(Pod(null, status), []);

        Assert.Null(problem.About);
        Assert.Equal("no node takes the pod: 0/3 nodes are available: 3 node(s) had taint.", problem.What);
        Assert.Contains("kubectl describe nodes", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_NobodySchedules_NamesTheScheduler() =>
        Assert.Contains("kube-scheduler", PodDiagnosis.Of(Pod(null, Pending), []).Remedy, StringComparison.Ordinal);

    [Fact]
    public void Of_ImageCannotBePulled_QuotesTheKubelet() =>
        Says(
            "the image of cpctl can't be used: ErrImagePull: connection refused",
            "cpctl images load",
            Pod("cp1", Waiting("ErrImagePull", "connection refused"))
        );

    [Fact]
    public void Of_SandboxFails_QuotesTheLastWarningOfThatPod() =>
        Says(
            "the pod does not start: FailedCreatePodSandBox: no CNI configuration",
            "network plugin",
            Pod("cp1", Waiting("ContainerCreating")),
            Ready,
            Warning("node-0", "FailedCreatePodSandBox", "too early", 1),
            Warning("node-0", "FailedCreatePodSandBox", "no CNI configuration", 2),
            Warning("other", "Failed", "of another pod", 3)
        );

    [Fact]
    public void Of_NodeIsLostMeanwhile_QuotesTheNode() =>
        Says(
            "the node is not Ready: NodeStatusUnknown: Kubelet stopped posting node status.",
            "systemctl status kubelet",
            Pod("cp1", Pending),
            Lost
        );

    [Fact]
    public void Of_KubeletIsSilentAndNodeStillLooksReady_NamesTheKubelet() =>
        Says("the kubelet does not start the pod", "systemctl status kubelet", Pod("cp1", Pending), Ready);

    [Fact]
    public void Of_KubeletRefuses_QuotesItsReason() =>
        Says(
            "the pod was refused: OutOfcpu: Node didn't have enough resource: cpu",
            "journalctl",
            Pod(
                "cp1",
                new PodStatus
                {
                    Phase = "Failed",
                    Reason = "OutOfcpu",
                    Message = "Node didn't have enough resource: cpu",
                }
            ),
            Ready
        );

    [Fact]
    public void Of_ProgramEnds_HasItsExitCode() =>
        Says(
            "the pod ended: exit code 139",
            "journalctl",
            Pod("cp1", Status(new ContainerState { Terminated = new TerminatedContainer { ExitCode = 139 } }, "Failed")),
            Ready
        );

    [Fact]
    public void NodeTrouble_Ready_IsNone()
    {
        Assert.Null(PodDiagnosis.OfNode(Ready));
        Assert.NotNull(PodDiagnosis.OfNode(new KubeNode { Metadata = new ObjectMeta { Name = "new" } }));
    }

    private static void Says(string what, string remedy, Pod pod, KubeNode? node = null, params KubeEvent[] events)
    {
        var problem = PodDiagnosis.Of(pod, events, node);

        Assert.Equal("cp1", problem.About);
        Assert.Equal(what, problem.What);
        Assert.Contains(remedy, problem.Remedy, StringComparison.Ordinal);
    }

    private static Pod Pod(string? node, PodStatus status) =>
        new()
        {
            Metadata = new ObjectMeta { Name = "node-0" },
            Spec = new PodSpec { NodeName = node },
            Status = status,
        };

    private static PodStatus Status(ContainerState state, string phase = "Pending") =>
        new()
        {
            Phase = phase,
            HostIP = "10.0.0.1",
            ContainerStatuses = [new ContainerStatus { Name = "verify", State = state }],
        };

    private static PodStatus Waiting(string reason, string? message = null) =>
        Status(
            new ContainerState
            {
                Waiting = new WaitingContainer { Reason = reason, Message = message },
            }
        );

    private static KubeNode Node(Condition condition) =>
        new()
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Status = new KubeNodeStatus { Conditions = [condition] },
        };

    private static KubeEvent Warning(string pod, string reason, string message, int minute) =>
        new()
        {
            InvolvedObject = new ObjectReference { Name = pod },
            Type = "Warning",
            Reason = reason,
            Message = message,
            LastTimestamp = new DateTimeOffset(2026, 1, 1, 0, minute, 0, TimeSpan.Zero),
        };
}
