using System.Text.Json.Nodes;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>The tests' own idea of what must come back. It does not use the product's comparison.</summary>
internal static class TenantState
{
    /// <summary>The only fields that may differ, besides uids and the order of owners.</summary>
    private static readonly string[] Ignored =
    [
        "status",
        "metadata resourceVersion",
        "metadata creationTimestamp",
        "metadata generation",
        "metadata managedFields",
        "metadata annotations deployment.kubernetes.io/revision",
        "metadata annotations pv.kubernetes.io/bound-by-controller",
        "spec claimRef resourceVersion",
    ];

    /// <summary>
    /// Returns a line for each object, and one with the number of pods, which stands for the objects of workload controllers. Each uid is
    /// replaced with its object's name, so a reference to a former uid makes a difference.
    /// </summary>
    public static async Task<List<string>> ReadAsync(Tenant tenant)
    {
        var all = await tenant.AllAsync();
        var names = all.ToDictionary(one => (string)one.Value["metadata"]!["uid"]!, one => one.Key, StringComparer.Ordinal);
        return
        [
            $"{all.Keys.Count(name => name.StartsWith("pods/", StringComparison.Ordinal))} pods",
            .. all.Where(one => !OwnersOf(one.Value).Any(owner => (string?)owner!["apiVersion"] is "apps/v1" or "batch/v1"))
                .Select(one =>
                    names.Aggregate($"{one.Key}: {TextOf(one.Value)}", (text, uid) =>
                        text.Replace(uid.Key, $"uid of {uid.Value}", StringComparison.Ordinal)
                    )
                ),
        ];
    }

    /// <summary>Asserts that the tenant reaches a state. Controllers need a moment to bind claims and create pods.</summary>
    public static async Task AssertReachesAsync(Tenant tenant, List<string> expected, string context)
    {
        var start = TimeProvider.System.GetTimestamp();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            var found = await ReadAsync(tenant);
            List<string> differences =
            [
                .. expected.Except(found, StringComparer.Ordinal).Select(line => $"- {line}"),
                .. found.Except(expected, StringComparer.Ordinal).Select(line => $"+ {line}"),
            ];
            if (differences.Count == 0)
                return;
            Assert.True(TimeProvider.System.GetElapsedTime(start) < TimeSpan.FromMinutes(1), string.Join('\n', [context, .. differences]));
            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }
    }

    private static JsonArray OwnersOf(JsonNode obj) => obj["metadata"]!["ownerReferences"]?.AsArray() ?? [];

    private static string TextOf(JsonNode obj)
    {
        var owners = OwnersOf(obj).Select(owner => owner!.ToJsonString()).Order(StringComparer.Ordinal).ToList();
        var metadata = obj["metadata"]!.AsObject();
        metadata.Remove("ownerReferences");
        foreach (var path in Ignored.Select(field => field.Split(' ')))
            (path[..^1].Aggregate((JsonNode?)obj, (node, key) => (node as JsonObject)?[key]) as JsonObject)?.Remove(path[^1]);
        if (metadata["annotations"] is JsonObject { Count: 0 })
            metadata.Remove("annotations");
        return $"{obj.ToJsonString()} owned by [{string.Join(", ", owners)}]";
    }
}
