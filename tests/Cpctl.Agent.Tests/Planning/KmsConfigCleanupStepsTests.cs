using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Tests.Planning;

/// <summary>Which directories with keys a node no longer needs. Losing one that it needs would keep its API server from starting.</summary>
[Trait("Category", "Unit")]
public sealed class KmsConfigCleanupStepsTests
{
    private const string Unused = "kms-0123456789abcdef";
    private const string Seen = "kms-fedcba9876543210";
    private const string Server = "kube-apiserver-r2";
    private const string OldServer = "kube-apiserver-r1";

    private static readonly NodeObservation Node = Mounting(Observations.Settled with { KmsEncryptionConfigs = [Unused, Seen] }, Seen);

    public static TheoryData<string, string?> Nodes =>
        new()
        {
            { "no API server sees it", Unused },
            { "the API server that runs sees it", null },
            { "an API server from before is still there", null },
            { "an API server from before drains", null },
            { "the revision is not committed yet", null },
            { "the wanted revision has failed and may be tried again", null },
            { "the node leaves", null },
            { "there is none", null },
        };

    [Theory]
    [MemberData(nameof(Nodes))]
    public void Next_ConfigurationForKmsSockets_GoesWhenNoApiServerNeedsIt(string situation, string? removed)
    {
        var node = situation switch
        {
            "no API server sees it" => Node,
            "the API server that runs sees it" => Mounting(Node, $"{Unused} {Seen}"),
            "an API server from before is still there" => Node with
            {
                Manifests = [.. Node.Manifests, new ManifestFile(OldServer, $"{Observations.Text(OldServer, 6444)} {Unused}")],
            },
            "an API server from before drains" => Node with { Pods = [.. Node.Pods, Observations.Run(OldServer, 1, 1)] },
            "the revision is not committed yet" => Node with { LastGood = 1 },
            "the wanted revision has failed and may be tried again" => Node with { IsFallenBack = true },
            "the node leaves" => Node with { IsLeaving = true },
            _ => Node with { KmsEncryptionConfigs = [] },
        };

        Assert.Equal(removed, (ApplyStepPlanner.Next(node) as ApplyStep.RemoveEncryptionConfig)?.Name);
    }

    /// <summary>Returns the observation with the given directories mounted by the running API server of the target revision.</summary>
    private static NodeObservation Mounting(NodeObservation node, string directories)
    {
        var text = $"{Observations.Text(Server, 6445)} {directories}";
        return node with
        {
            Target = node.Target with
            {
                Pods = [.. node.Target.Pods.Select(pod => pod.Component == ComponentNames.ApiServer ? pod with { Manifest = text } : pod)],
            },
            Manifests = [.. node.Manifests.Where(manifest => manifest.PodName != Server), new ManifestFile(Server, text)],
        };
    }
}
