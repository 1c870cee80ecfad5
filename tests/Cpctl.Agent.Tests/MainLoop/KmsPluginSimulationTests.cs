using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>A rotation leads to a key that a KMS holds, and its plugin does not answer on this node.</summary>
[Trait("Category", "Unit")]
public sealed class KmsPluginSimulationTests : IDisposable
{
    private const string Endpoint = "unix:///run/kms/plugin.sock";

    /// <summary>The number of one-second turns after which a revision with unready components is abandoned.</summary>
    private const int VerifyTimeout = 330;

    private static readonly Revision Rotated = After(
        Simulation.First,
        new KeyRingStatus
        {
            Name = "encryption",
            Active = "key-1",
            Next = "vault-1",
        },
        [Endpoint]
    );

    private readonly Simulation _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task NewRevision_ThePluginIsSilent_KeepsTheApiServerUntilItAnswers()
    {
        await _node.AfterFirstRevisionAsync();
        _node.KmsProblem = "it does not answer: Connection refused";
        _node.Offer(Rotated);

        await _node.UntilAsync(() =>
            _node.Report!.Waiting == $"the KMS plugin at {Endpoint} can't be used: it does not answer: Connection refused"
        );
        var later = 0;
        await _node.UntilAsync(() => ++later > VerifyTimeout);

        Assert.Null(_node.State.Failed);
        Assert.DoesNotContain(_node.Steps, step => step.Contains("kube-apiserver-r2", StringComparison.Ordinal));
        var told = Assert.Single(_node.Report!.Node.Status!.KmsPlugins);
        Assert.Equal((Endpoint, _node.KmsProblem), (told.Endpoint, told.Problem));

        _node.KmsProblem = null;
        await _node.UntilAsync(() => _node.State.LastGood == 2);
        Assert.Empty(_node.Node.Violations);
    }

    /// <summary>The preparation of the node, which is simulated, makes the directory as soon as a revision needs it.</summary>
    [Fact]
    public async Task NewRevision_NoApiServerSeesThePluginAnyMore_DeletesTheKeysForIt()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(Rotated);
        var directory = Directory.CreateDirectory(_node.Paths.EncryptionConfigs([Endpoint])).FullName;
        await _node.ConvergeAsync();
        Assert.True(Directory.Exists(directory));

        _node.Offer(After(Rotated, new KeyRingStatus { Name = "encryption", Active = "key-2" }, endpoints: null));
        await _node.UntilAsync(() => _node.State.LastGood == 3);
        Assert.True(Directory.Exists(directory));

        await _node.ConvergeAsync();
        Assert.False(Directory.Exists(directory));
        Assert.Empty(_node.Node.Violations);
    }

    private static Revision After(Revision previous, KeyRingStatus encryption, IReadOnlyList<string>? endpoints) =>
        Revision.After(
            previous,
            RevisionRenderer.Render(
                TestSpecs.Spec(),
                TestSpecs.Facts with
                {
                    Keys = new ClusterKeysStatus
                    {
                        Generation = previous.Number,
                        Lines = [encryption],
                        KmsEndpoints = endpoints,
                    },
                }
            )
        );
}
