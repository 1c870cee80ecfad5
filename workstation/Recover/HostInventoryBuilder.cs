using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Planning;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Recover;

/// <summary>Converts the facts that the hosts reported into input for <see cref="RecoveryPlanner"/>. Pure.</summary>
internal static class HostInventoryBuilder
{
    /// <summary>The placeholder etcd state of a half-reset node. It makes the recovery stop the host, which completes the reset.</summary>
    private static readonly SurvivingMember Abandoned = new(0, 0, [], Objection: null, IsResumed: false)
    {
        Damage = "its reset is unfinished",
    };

    /// <summary>
    /// Describes one host for the recovery planner. A host that only claims the control-plane role may have its etcd stopped, but it
    /// receives a backup's keys only if the cluster file gives it that role.
    /// </summary>
    /// <param name="disk">The etcd data found on the host's disk; null if the host was not examined.</param>
    public static RecoveryHostState Of(RemoteHost host, SurvivingMember? disk)
    {
        var facts = host.Facts!;
        var mayRunEtcd = facts.IsBootstrapping || facts.Node?.Role == NodeRole.ControlPlane;
        return new(host.Name ?? host.Label)
        {
            Disk = mayRunEtcd && facts.IsResetting ? Abandoned : disk,
            MayRunEtcd = mayRunEtcd,
            MayRestore = host.Entry.Role == NodeRole.ControlPlane,
            IsOccupied = !facts.IsBare && !mayRunEtcd,
            IsRestoring = facts.IsBootstrapping,
        };
    }

    /// <summary>Throws unless every running host was examined, because even one that refused the login may have the newest data.</summary>
    /// <exception cref="CpctlException">Such a host has failed, or the disk with its etcd data is not mounted.</exception>
    public static void RequireExamined(IEnumerable<RemoteHost> hosts)
    {
        foreach (var host in hosts)
        {
            if (host is { Failure: { } failure } and ({ Facts.IsBare: false } or { Facts: null, Failure.Code: not ExitCode.Unreachable }))
            {
                throw new CpctlException(
                    failure.Code,
                    $"{host.Label} runs, but can't be examined: {failure.What}",
                    failure.Why,
                    failure.Remedy
                );
            }

            if (host.Facts is { IsNode: true, Node.Role: NodeRole.ControlPlane } facts && facts.Has("etcd-unmounted"))
            {
                throw new CpctlException(
                    ExitCode.Refused,
                    $"{host.Label} runs, but its etcd data can't be examined",
                    "the disk of /var/lib/etcd is not mounted, and may have the newest data",
                    "Mount it. If it is lost, remove its line in /etc/fstab, its mount unit or the link. Then run the same command again."
                );
            }
        }
    }
}
