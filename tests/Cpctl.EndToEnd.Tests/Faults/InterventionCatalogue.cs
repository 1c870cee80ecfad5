using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// The faults and interventions that a run draws from: each may cost one node, and none may cost data, quorum or the truth of the status.
/// </summary>
internal static class InterventionCatalogue
{
    public const string ManifestFolder = "/etc/kubernetes/manifests";
    public const string KillAgent = "pkill -9 -f '^/usr/bin/cpctl agent' || true";

    public static IReadOnlyList<Intervention> All { get; } =
    [
        .. NodeInterventions.All,
        .. ObjectInterventions.All,
        .. SettingInterventions.All,
        .. RefusalInterventions.All,
        .. EtcdInterventions.All,
        .. NodeAccidents.All,
        .. ClusterAccidents.All,
        Eviction.Once,
    ];

    /// <summary>What is done on the drawn node itself.</summary>
    public static Intervention OnNode(string name, string script, string? undo = null) =>
        new(
            name,
            InterventionKind.Node,
            target => target.Node.BashAsync(script),
            undo is null ? null : target => target.Node.BashAsync(undo)
        );

    /// <summary>A lasting state of the drawn machine. The same round may have restarted it, so this waits for its agent.</summary>
    public static Intervention OnHost(string name, string script, string undo) =>
        OnNode(name, $"for i in $(seq 60); do pgrep -f '^/usr/bin/cpctl agent' > /dev/null && break; sleep 1; done\n{script}", undo) with
        {
            Kind = InterventionKind.Host,
            Needs = InterventionNeeds.Agent,
        };

    /// <summary>What an administrator does with kubectl, on another node than the one that was drawn.</summary>
    public static Intervention OnApi(
        string name,
        InterventionKind kind,
        Func<InterventionTarget, string> script,
        Func<InterventionTarget, string>? undo = null
    ) =>
        new(
            name,
            kind,
            target => target.Other.AsAdministratorAsync(script(target)),
            undo is null ? null : target => target.Other.AsAdministratorAsync(undo(target))
        );

    public static async Task<bool> SucceedsAsync(this Node node, string script) =>
        (await node.ExecAsync(["bash", "-c", script], cancellationToken: TestContext.Current.CancellationToken)).ExitCode == 0;

    /// <summary>
    /// As a member of system:masters, for an administrator's own binding may be among what was deleted; again and again for a minute, for
    /// an API server or etcd's leader may be among what was killed.
    /// </summary>
    public static Task<string> AsAdministratorAsync(this Node node, string script) =>
        node.BashAsync(
            $$"""
            export KUBECONFIG=/run/masters.conf
            cat > /run/intervention <<'END OF SCRIPT'
            {{script}}
            END OF SCRIPT
            while [ $SECONDS -lt 60 ]; do
              cpctl certs break-glass --server https://127.0.0.1:6443 --valid-for 1h > $KUBECONFIG && bash -e -o pipefail /run/intervention && exit 0
              sleep 2
            done
            exit 1
            """
        );
}
