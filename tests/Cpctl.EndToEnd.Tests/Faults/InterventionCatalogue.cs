using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// All faults that the soak test chooses from. Each may take down one node, but none may lose data or quorum, or make the status wrong.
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

    /// <summary>Creates a fault that runs a script on the target node.</summary>
    public static Intervention OnNode(string name, string script, string? undo = null) =>
        new(
            name,
            InterventionKind.Node,
            target => target.Node.BashAsync(script),
            undo is null ? null : target => target.Node.BashAsync(undo)
        );

    /// <summary>
    /// Creates a fault that leaves the target machine in a bad state until it is undone. It waits for the agent first, because the machine
    /// may just have restarted.
    /// </summary>
    public static Intervention OnHost(string name, string script, string undo) =>
        OnNode(name, $"for i in $(seq 60); do pgrep -f '^/usr/bin/cpctl agent' > /dev/null && break; sleep 1; done\n{script}", undo) with
        {
            Kind = InterventionKind.Host,
            Needs = InterventionNeeds.Agent,
        };

    /// <summary>Creates a fault that runs an administrator's script on a node other than the target node.</summary>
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
    /// Runs a script as a member of system:masters, because a fault may have deleted the administrator's role binding. It retries for a
    /// minute, because a fault may have killed an API server or etcd's leader.
    /// </summary>
    public static Task<string> AsAdministratorAsync(this Node node, string script) =>
        node.BashAsync(
            $$"""
            export KUBECONFIG=/run/masters.conf
            cat > /run/intervention <<'END OF SCRIPT'
            {{script}}
            END OF SCRIPT
            while [ $SECONDS -lt 60 ]; do
              cpctl certs break-glass --server https://127.0.0.1:6443 --ttl 1h > $KUBECONFIG && bash -e -o pipefail /run/intervention && exit 0
              sleep 2
            done
            exit 1
            """
        );
}
