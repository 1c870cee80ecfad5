using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>Waits and assertions that the tests of CA and key rotations share.</summary>
internal static class RotationSteps
{
    public const string PkiFolder = "/etc/kubernetes/pki";

    /// <summary>The timeout of a rotation on three nodes, whose three rollouts each wait a minute for an API server's drain.</summary>
    public static readonly TimeSpan RotationLimit = 2 * RolloutSteps.WaitLimit;

    /// <summary>A load without etcd clients, whose certificates a rotation of etcd's CA makes invalid.</summary>
    public static readonly LoadOptions ApiOnly = new()
    {
        EtcdWritesPerSecond = 0,
        ApiRequestsPerSecond = 5,
        RequestTimeout = TimeSpan.FromSeconds(20),
    };

    /// <summary>Returns the SHA-256 fingerprint of every certificate in a CA bundle.</summary>
    public static async Task<IReadOnlyList<string>> FingerprintsAsync(this Node node, string bundle) =>
        Fingerprints(await node.BashAsync($"cat {bundle}"));

    public static IReadOnlyList<string> Fingerprints(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return [.. certificates.Select(certificate => certificate.GetCertHashString(HashAlgorithmName.SHA256))];
    }

    /// <summary>Asserts that every node trusts the same single CA, and that OpenSSL verifies the leaf certificates against it.</summary>
    public static async Task SignedByOneAsync(IReadOnlyList<Node> nodes, string bundle, params string[] leaves)
    {
        var authority = Assert.Single(await nodes[0].FingerprintsAsync(bundle));
        foreach (var node in nodes)
        {
            Assert.Equal([authority], await node.FingerprintsAsync(bundle));
            foreach (var leaf in leaves)
            {
                Assert.Contains(
                    "OK",
                    await node.BashAsync($"openssl verify -partial_chain -CAfile {bundle} {leaf}"),
                    StringComparison.Ordinal
                );
            }
        }
    }

    /// <summary>Waits until the rotation that was asked for last is complete.</summary>
    public static Task IsCompleteAsync(Node node, TimeSpan limit) => Eventually.HoldsAsync("the rotation's end", limit, async () =>
        {
            var controlPlane = await node.ControlPlaneAsync();
            var asked = (string?)controlPlane["metadata"]!["annotations"]!["cpctl.dev/rotate"];
            var rotation = controlPlane["status"]?["rotation"];
            return IsAnswered(asked, rotation) && rotation?["completedAt"] is not null
                ? null
                : $"{rotation?["step"]}: {rotation?["waiting"]}";
        });

    /// <summary>Status of the rotation that was asked for last; null until it has begun.</summary>
    public static async Task<JsonNode?> RotationAsync(Node node)
    {
        var controlPlane = await node.ControlPlaneAsync();
        var rotation = controlPlane["status"]?["rotation"];
        return IsAnswered((string?)controlPlane["metadata"]!["annotations"]?["cpctl.dev/rotate"], rotation) ? rotation : null;
    }

    /// <summary>Whether the rotation's status belongs to the request, which has the form NAME/ID or NAME/ID/brought.</summary>
    private static bool IsAnswered(string? asked, JsonNode? rotation) =>
        asked?.Split('/') is [var name, var id, ..] && name == (string?)rotation?["name"] && id == (string?)rotation?["id"];

    /// <summary>Kills the leading operator each time the rotation that has just been caused advances, until it is complete.</summary>
    /// <returns>Who was killed at which step.</returns>
    public static async Task<IReadOnlyList<string>> KilledAtEachStepAsync(IReadOnlyList<Node> nodes)
    {
        var (killed, last) = (new List<string>(), "");
        await Eventually.HoldsAsync("the rotation's end, with its operators killed", RotationLimit, async () =>
        {
            var rotation = (await nodes[0].ControlPlaneAsync())["status"]?["rotation"];
            if (rotation is null || rotation["completedAt"] is not null)
                return killed.Count == 0 ? "it has not begun" : null;
            var stage = $"{rotation["step"]}{(rotation["movedAt"] is null ? "" : ", all moved")}";
            if (stage != last)
            {
                var holder = (string?)(await nodes[0].GetAsync("leases", "operator", "cpctl-system"))["spec"]!["holderIdentity"];
                var leader = nodes.First(node => holder!.StartsWith(node.Name, StringComparison.Ordinal));
                await leader.ExecAsync(
                    ["pkill", "-9", "-f", "^/usr/bin/cpctl operator"],
                    cancellationToken: TestContext.Current.CancellationToken
                );
                killed.Add($"{leader.Name} at {stage}");
                last = stage;
            }

            return stage;
        });
        return killed;
    }

    /// <summary>Asserts that a key rotation lost no write, and that only tolerated requests failed.</summary>
    public static void NobodyNoticed(LoadReport report, int nodes) =>
        EtcdInstants.AreAllThatFailed(report, restarts: 0, cutsPerWay: 3 * nodes);
}
