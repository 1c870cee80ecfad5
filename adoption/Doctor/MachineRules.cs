using System.Net;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks the nodes' machines. Each machine evaluates its own state, and the checks collect the findings. Pure.</summary>
internal static class MachineRules
{
    /// <summary>The preflight checks that keep their severity while the kubelet runs. Other checks then yield only notices.</summary>
    private static readonly string[] AlwaysFaults = ["runtime", "swap", "clock", "disk-space"];

    public static DoctorCheck Kubelet { get; } = Collecting("kubelet", "A kubelet that does not run, with its last error");

    public static DoctorCheck Address { get; } = Collecting("address", "A configured address that the machine no longer has");

    public static DoctorCheck Host { get; } =
        Collecting("host", "What [preflight](preflight.md) finds in each node's runtime, kernel, swap, clock, disk and resolver");

    public static IReadOnlyList<Finding> Of(string node, ObservationResult<MachineFacts> observed) =>
        observed.Value is not { } machine
            ? Host.Named([DoctorCheck.Unchecked(observed.Problem)])
            :
            [
                .. Kubelet.Named(
                    machine.KubeletProblem is { } problem
                        ?
                        [
                            Finding.Error(
                                $"{node}: {problem}",
                                "Correct this first: no pod starts without it. Read `journalctl -u kubelet`, "
                                    + "then run `systemctl restart kubelet`."
                                    + (IsExpired(problem) ? " If certificates have expired, renew them instead." : "")
                            ),
                        ]
                        : []
                ),
                .. Address.Named(
                    machine.LostAddresses.Select(address =>
                        Finding.Error(
                            $"{node} is configured for the address {address}, which the machine does not have",
                            "Give the machine this address again, as a static one. Or remove the node, and join it with its new address."
                        )
                    )
                ),
                .. Host.Named(
                    from finding in machine.Preflight
                    let isFault = AlwaysFaults.Contains(finding.Check, StringComparer.Ordinal)
                        || (finding.IsError && machine.KubeletProblem is not null)
                    select finding with
                    {
                        Severity = isFault ? finding.Severity : Severity.Notice,
                        What = $"{node}: {finding.What}",
                    }
                ),
            ];

    /// <summary>
    /// Collects other nodes' findings without their remedies, because a node must not control commands that users paste. A skipped check is
    /// only a notice: a healthy node may have no cpctl image or an older one, and monitoring jobs rely on doctor's exit code.
    /// </summary>
    public static IEnumerable<Finding> OfOthers(IReadOnlyList<(string Node, ObservationResult<IReadOnlyList<Finding>> Report)> others)
    {
        foreach (var (node, report) in others)
        {
            foreach (var finding in report.Value ?? [])
            {
                yield return finding with
                {
                    Severity = finding.Severity == Severity.Unchecked ? Severity.Notice : finding.Severity,
                    What = finding.What.StartsWith(node, StringComparison.Ordinal) ? finding.What : $"{node}: {finding.What}",
                    Remedy = "`cpctl doctor --machine --node NAME` shows the remedy.",
                };
            }
        }

        if (others.Where(one => one.Report.Value is null).ToList() is [var first, ..] silent)
        {
            var what = $"not examined: {NameList.Of(silent.Select(one => one.Node))} ({first.Report.Problem})";
            const string Remedy = "Run `cpctl doctor --machine` there. With --local, doctor does not try other machines.";
            yield return new(Severity.Notice, null, what, Remedy) { Check = Host.Name };
        }
    }

    /// <summary>Detects an expired certificate: the kubelet then looks for its bootstrap kubeconfig, which kubeadm deleted.</summary>
    private static bool IsExpired(string problem) => problem.Contains("bootstrap-kubelet.conf", StringComparison.Ordinal);

    private static DoctorCheck Collecting(string name, string finds) =>
        new(name, finds, facts => facts.Machines.Where(finding => finding.Check == name));
}

/// <param name="KubeletProblem">Null while the kubelet runs.</param>
/// <param name="LostAddresses">The addresses that the node's programs are configured to use, and that no interface has.</param>
internal sealed record MachineFacts(string? KubeletProblem, IReadOnlyList<IPAddress> LostAddresses, IReadOnlyList<Finding> Preflight);
