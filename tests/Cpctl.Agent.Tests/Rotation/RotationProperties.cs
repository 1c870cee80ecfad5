using Cpctl.Pki.Rotation;
using CsCheck;

namespace Cpctl.Agent.Tests.Rotation;

[Trait("Category", "Unit")]
public sealed class RotationProperties
{
    /// <summary>
    /// In any order of events, with the operator killed at any write: whoever runs trusts whoever runs, and in the end it is done.
    /// </summary>
    [Fact]
    [Trait("Category", "Full")]
    public async Task Rotate_AnythingHappens_TrustHoldsAndItEnds() =>
        await Gen.Select(Gen.Int[0, 12], Gen.Int[0, 99])
            .List[10, 40]
            .Seeded()
            .SampleAsync(
                async events =>
                {
                    using var simulation = await SimulatedRotation.CreateAsync(2);
                    foreach (var (what, which) in events)
                    {
                        await HappenAsync(simulation, what, simulation.Nodes[which % simulation.Nodes.Count], which);
                        simulation.AssertTrust();
                    }

                    if (simulation.Rotation is null)
                        simulation.Request(RotationTargetNames.Etcd);

                    await simulation.SettleAsync();
                    await simulation.SettleAsync();
                    Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
                    Assert.All(simulation.Nodes, node => Assert.Equal(simulation.Nodes[0].Signers.Generation, node.Signers.Generation));
                    Assert.All(simulation.Nodes, node =>
                        Assert.All(node.EtcdTrust.Concat(node.ClusterTrust), bundle => Assert.Single(Certificates(bundle)))
                    );
                },
                iter: 3,
                threads: 1
            );

    private static async Task HappenAsync(SimulatedRotation simulation, int what, RotatingNode node, int which)
    {
        switch (what)
        {
            case 0 when simulation.Rotation is null or { CompletedAt: not null }:
                simulation.Request(RotationTargetNames.All[which % RotationTargetNames.All.Count]);
                break;
            case 1:
                await simulation.RotateAndDieAsync();
                break;
            case 2 or 3:
                await simulation.RotateAsync();
                break;
            case 4:
                await simulation.Cluster.ReconcileRevisionsAsync();
                break;
            case 5:
                simulation.Target(node);
                break;
            case 6:
                await node.ApplyAsync();
                break;
            case 7:
                await node.CheckCertificatesAsync();
                break;
            case 8 when simulation.Nodes.Count < 4:
                await simulation.JoinAsync();
                break;
            case 9 when simulation.Nodes.Count > 2 && node != simulation.Nodes[0]:
                await simulation.RemoveAsync(node);
                break;
            case 10:
                simulation.Use(node, which);
                break;
            case 11:
                node.RestartApiServer();
                break;
            case 12:
                simulation.Cluster.Time.Advance(TimeSpan.FromHours(13));
                break;
        }
    }

    private static string[] Certificates(string bundle) =>
        bundle.Split("-----END CERTIFICATE-----", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
