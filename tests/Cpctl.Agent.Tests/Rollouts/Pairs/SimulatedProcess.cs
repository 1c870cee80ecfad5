using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Tests.Rollouts.Pairs;

/// <summary>An agent, an operator or a command. A crash loses what it holds in memory, and it starts again after the outage.</summary>
internal sealed class SimulatedProcess(PairCluster cluster)
{
    private int _startsAt;

    public DisruptionGateClient Gate { get; private set; } = new(cluster.Etcd, cluster.Etcd.Time);

    /// <summary>The action that the gate has allowed. It follows one tick later, so that other processes run in between.</summary>
    public Action? Allowed { get; set; }

    public bool Runs => cluster.Tick >= _startsAt;

    /// <summary>Counts a step that has just taken effect; returns false if the process crashes after it.</summary>
    public bool Survives()
    {
        if (cluster.CountStep() is not { } outage)
            return true;

        (_startsAt, Allowed, Gate) = (cluster.Tick + outage, null, new(cluster.Etcd, cluster.Etcd.Time));
        return false;
    }

    /// <summary>Carries out the allowed action; returns false if there is none.</summary>
    public bool Acts()
    {
        if (Allowed is not { } action)
            return false;

        Allowed = null;
        action();
        return true;
    }
}
