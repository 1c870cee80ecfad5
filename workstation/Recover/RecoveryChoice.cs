using Cpctl.Api.Contract;
using Cpctl.Recovery.Quorum;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Recover;

/// <summary>Chooses the node that recovers a lost quorum. Pure.</summary>
internal static class RecoveryChoice
{
    /// <summary>Of the latest epoch, the node whose recovery is unfinished, or else the one that would win a Raft election.</summary>
    /// <exception cref="CpctlException">Refused (3): no survivor may recover the quorum.</exception>
    public static (RemoteHost Host, Survivor Data) Among(IReadOnlyList<(RemoteHost Host, Survivor Data)> survivors)
    {
        var willing = survivors.Where(survivor => survivor.Data.Objection is null).ToList();
        var newest = survivors.Max(survivor => Rank(survivor.Data));

        // A survivor with older data is no substitute for one that objects: it would lose what the other has.
        return willing.Find(survivor => Rank(survivor.Data) == newest) is { Host: not null } best
            ? best
            : throw new CpctlException(
                ExitCode.Refused,
                "the API does not answer, but the survivor with the newest data refuses to recover the quorum",
                string.Join('\n', survivors.Select(survivor => $"{survivor.Host.Name}: {survivor.Data.Objection ?? "its data is older"}")),
                "If nodes are starting, wait and run the same command again. Otherwise, see `cpctl etcd status --host ADDRESS`."
            );
    }

    /// <summary>A host that has answered, or refuses the login, is running and may have the newest data.</summary>
    /// <exception cref="CpctlException">Such a host has failed.</exception>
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
        }
    }

    private static (long, bool, ulong, ulong) Rank(Survivor data) => (data.Epoch, data.IsResumed, data.Term, data.Index);
}
