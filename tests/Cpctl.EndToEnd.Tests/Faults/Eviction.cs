using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// A machine is said to be stolen: it is evicted, wiped, and joins again under its name, as another one would. Everything that it knew is
/// rotated while the run goes on: five rotations, one after the other, of ten minutes each.
/// </summary>
internal static class Eviction
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(75);

    /// <summary>Tokens of service accounts are accepted for a day by default.</summary>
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
