using Cpctl.Api.Contract;
using Cpctl.Recovery.Quorum;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Recover;

/// <summary>Chooses the node that recovers a lost quorum. Pure.</summary>
internal static class RecoveryChoice
{
    /// <summary>The node whose recovery is unfinished, or else the one with the newest log, compared as in a Raft election.</summary>
    /// <exception cref="CpctlException">Refused (3): no survivor may recover the quorum.</exception>
    public static (RemoteHost Host, Survivor Data) Among(IReadOnlyList<(RemoteHost Host, Survivor Data)> survivors)
    {
        var willing = survivors.Where(survivor => survivor.Data.Objection is null).ToList();
        var newest = survivors.Max(survivor => (survivor.Data.IsResumed, survivor.Data.Term, survivor.Data.Index));

        // A survivor with older data is no substitute for one that objects: it would lose what the other has.
        return
            willing.Find(survivor => (survivor.Data.IsResumed, survivor.Data.Term, survivor.Data.Index) == newest)
                is { Host: not null } best
            ? best
            : throw new CpctlException(
                ExitCode.Refused,
                "the API does not answer, but the survivor with the newest data refuses to recover the quorum",
                string.Join('\n', survivors.Select(survivor => $"{survivor.Host.Name}: {survivor.Data.Objection ?? "its data is older"}")),
                "If nodes are starting, wait and run the same command again. Otherwise, see `cpctl etcd status --host ADDRESS`."
            );
    }
}
