using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// A fault for the soak test: a supposedly stolen node is evicted, wiped, and joins again under its name. All keys that it held are rotated
/// while the run goes on, in five rotations of ten minutes each.
/// </summary>
internal static class Eviction
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(75);

    /// <summary>A command that shortens the time for which old service account tokens are accepted, from a day to a minute.</summary>
    private static readonly string ShortRetirement = SettingInterventions.PatchSpec("""{"certificates":{"tokenRetirement":"1m"}}""");

    public static Intervention Once { get; } =
        new(
            "a node evicted",
            InterventionKind.Alone,
            target => target.Other.AsAdministratorAsync($"{ShortRetirement}; cpctl node remove {target.Node.Name} --evict --no-wait"),
            UndoAsync: JoinAgainAsync
        )
        {
            AtMost = 1,
            Applies = _ => FaultSettings.HasTime,
        };

    public static Task EverythingIsRotatedAsync(Node node) =>
        Eventually.HoldsAsync("everything that an evicted node knew is rotated", Limit, async () =>
        {
            var evicted = (await node.ListAsync("configmaps", "cpctl-system"))
                .FirstOrDefault(map => (string?)map["metadata"]!["name"] == "evicted-nodes")
                ?["data"]?.AsObject()
                ?? [];
            var left = evicted.SelectMany(one => JsonNode.Parse((string)one.Value!)!["unrotated"]?.AsArray() ?? []).ToList();
            return left.Count == 0 ? null : $"{string.Join(", ", left)} is not";
        });

    private static async Task JoinAgainAsync(InterventionTarget target)
    {
        await Eventually.HoldsAsync($"{target.Node.Name} has left", TimeSpan.FromMinutes(5), async () =>
            (await target.Other.ListAsync("controlplanenodes")).Any(node => (string?)node["metadata"]!["name"] == target.Node.Name)
                ? "it has not"
                : null
        );
        (await target.Node.CpctlAsync("reset", "--yes")).EnsureSuccess();
        await target.Cluster.Installer.JoinAsync(target.Other, [target.Node], cancellationToken: TestContext.Current.CancellationToken);
    }
}
