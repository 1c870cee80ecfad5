using System.Net;
using System.Text;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Continuous;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>When a list fails, the names come from the snapshot of a real etcd.</summary>
[Trait("Category", "Etcd")]
public sealed class UnreadableObjectTests
{
    [Theory]
    [InlineData("shop", "a d", "secrets shop/b|widgets.example.com shop/e|widgets.example.com shop/f", 1)]
    [InlineData("other", "c", "", 0)]
    public async Task Visit_ListsFail_LosesOnlyTheBrokenObjects(string ns, string expected, string unreadable, int webhookCalls)
    {
        var cancellation = TestContext.Current.CancellationToken;
        (string Name, string Key, string Version)[] objects =
        [
            ("Secret shop/a", "secrets/shop/a", "v1"),
            ("Secret shop/b", "secrets/shop/b", "v1"),
            ("Secret other/c", "secrets/other/c", "v1"),
            ("Widget shop/d", "example.com/widgets/shop/d", "example.com/v1"),
            ("Widget shop/e", "example.com/widgets/shop/e", "example.com/v2"),
            ("Widget shop/f", "example.com/widgets/shop/f", "example.com/v2"),
        ];
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var revision = await cluster.Etcd.WriteAsync(
            objects.Select(one =>
                RealEtcd.Put($"/registry/{one.Key}", Encoding.UTF8.GetBytes($"{{\"apiVersion\":\"{one.Version}\",\"a\":1}}"))
            )
        );
        await cluster.StoreAsync(cluster.Writer("cp1"));
        using var bundle = await cluster.OpenAsync(revision);
        var server = new ObjectServer([Sample.WidgetDefinition, .. objects.Select(one => Sample.Object(one.Name))]);
        var asked = new List<string>();
        server.Refuse = (_, path, _) =>
        {
            var last = path.Split('/')[^1];
            asked.Add(last);
            return last switch
            {
                "secrets" or "b" => (HttpStatusCode.InternalServerError, "no key"),
                "widgets" or "e" or "f" => (HttpStatusCode.GatewayTimeout, "timeout"),
                _ => null,
            };
        };
        using var client = server.Connect();
        var found = new SortedSet<string>(StringComparer.Ordinal);

        var reader = await ObjectReader.OpenAsync(client, bundle.Snapshot, cancellation);
        await reader.VisitAsync(Sample.Selection(ns), obj => found.Add(obj.Name.Name), cancellation);

        Assert.Equal((expected, unreadable), (string.Join(' ', found), string.Join('|', reader.Unreadable.Keys)));
        Assert.Equal(webhookCalls, asked.Count(last => last is "e" or "f"));
    }
}
