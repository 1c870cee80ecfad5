using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Scenarios;

/// <summary>No key or CA is dropped while something on a machine with an etcd voter needs it.</summary>
internal sealed class KeyRule(Truth truth)
{
    private List<string> _before = [];

    /// <summary>Only what two checks in a row find counts, because a node may be in the middle of replacing its files.</summary>
    public void Check()
    {
        List<string> found = [.. Problems()];
        if (found.Intersect(_before, StringComparer.Ordinal).FirstOrDefault() is { } problem)
            truth.World.Violate("keys", problem);
        _before = found;
    }

    private static IEnumerable<string> Distrust(Machine machine, EtcdMember etcd)
    {
        foreach (var (container, process) in Truth.Running(machine, ComponentNames.ApiServer))
        {
            if (container.Flag("etcd-certfile") is { } file && !etcd.Admits(new Caller(process, Trust.Read(container.Resolve(file)))))
                yield return $"etcd on {etcd.Machine} does not trust {container.Pod} on {machine}";
        }

        var authorities = File.ReadAllText(Path.Combine(etcd.Machine.Paths.PkiDirectory, "ca.crt"));
        if (Truth.ApiServers(machine).Any(server => server.Certificates is { } chain && !Trust.Verifies(chain, authorities, machine.Now)))
            yield return $"ca.crt on {etcd.Machine} does not verify an API server on {machine}";
    }

    private IEnumerable<string> Problems()
    {
        var voters = truth.EtcdCluster.Voters.Select(voter => voter.Running).OfType<EtcdMember>().ToList();
        foreach (var one in voters)
        {
            foreach (var key in Truth.ApiServers(one.Machine).Select(server => server.MissingKey).OfType<string>())
                yield return $"an API server on {one.Machine} lacks the key {key}, with which an object is stored";
            foreach (var problem in voters.SelectMany(other => Distrust(one.Machine, other)))
                yield return problem;
            foreach (var other in voters.TakeWhile(other => other != one))
            {
                if (truth.World.Reaches(one.Machine, other.Machine) && !one.Settings.CanConnect(other.Settings))
                    yield return $"etcd on {one.Machine} and on {other.Machine} do not both trust the other's peer certificate";
            }
        }
    }
}
