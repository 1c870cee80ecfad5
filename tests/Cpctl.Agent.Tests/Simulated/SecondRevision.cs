using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>Successors of <see cref="Simulation.First"/> that several tests roll out.</summary>
internal static class SecondRevision
{
    public static Revision ApiServerChanged { get; } =
        Simulation.Next(Simulation.First, spec => spec with { ApiServer = spec.ApiServer with { EventTTL = "2h" } });

    public static Revision EtcdChanged { get; } =
        Simulation.Next(Simulation.First, spec => spec with { Etcd = spec.Etcd with { SnapshotCount = 5000 } });

    public static Revision EverythingChanged { get; } =
        Simulation.Next(
            Simulation.First,
            spec => spec with { Version = "v1.21.0", Etcd = spec.Etcd with { SnapshotCount = 5000 } },
            "registry.example/cpctl:0.2.0"
        );
}
