using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>Which objects a selection means, and how two sets of them differ.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectReaderTests
{
    [Theory]
    [InlineData("shop", "", "", null, "a b c shop w")]
    [InlineData("shop other", "configmap", "", null, "a b c d")]
    [InlineData("shop", "wd.example.com ClusterRole", "", null, "r w")]
    [InlineData("", "", "d r", null, "d r")]
    [InlineData("", "", "", "app=web", "b d")]
    [InlineData("shop", "namespaces", "", null, "shop")]
    public async Task Visit_Selection_FindsItsObjectsOnEveryPage(
        string namespaces,
        string kinds,
        string names,
        string? selector,
        string expected
    )
    {
        var server = new ObjectServer(
            Sample.Object("Namespace shop"),
            Sample.Object("Namespace other"),
            Sample.Object("ConfigMap shop/a"),
            Sample.Object("ConfigMap shop/b", metadata: "labels: {app: web}"),
            Sample.Object("ConfigMap shop/c"),
            Sample.Object("ConfigMap other/d", metadata: "labels: {app: web}"),
            Sample.Object("Event shop/e"),
            Sample.Object("Pod shop/drill", metadata: "labels: {cpctl.dev/drill: drill-etcd}"),
            Sample.Object("ClusterRole r"),
            Sample.WidgetDefinition,
            Sample.Object("Widget shop/w")
        );
        using var client = server.Connect();
        var found = new SortedSet<string>(StringComparer.Ordinal);

        var reader = await ObjectReader.OpenAsync(client, snapshot: null, Cancellation);
        await reader.VisitAsync(Sample.Selection(namespaces, kinds, names, selector), obj => found.Add(obj.Name.Name), Cancellation);

        Assert.Equal(expected, string.Join(' ', found));
        Assert.Empty(reader.Unreadable);
    }

    [Fact]
    public void Definition_SeveralVersions_IsReadInTheStoredOne() =>
        Assert.Equal("v1", ObjectKind.OfDefinition(Sample.WidgetDefinition.Json)!.Version);

    [Fact]
    public async Task Changes_LabelRemovedOrOnlyStatusChanged_AreAChangeAndNone()
    {
        const string Web = "labels: {app: web}";
        var before = new ObjectServer(
            Sample.Object("Pod shop/gone", metadata: Web),
            Sample.Object("Pod shop/other"),
            Sample.Object("Pod shop/relabelled", metadata: Web),
            Sample.Object("Pod shop/same", "status: {phase: Pending}", $"{Web}, resourceVersion: '1'")
        );
        var after = new ObjectServer(
            Sample.Object("Pod shop/new", metadata: Web),
            Sample.Object("Pod shop/relabelled"),
            Sample.Object("Pod shop/same", "status: {phase: Running}", $"{Web}, resourceVersion: '2'")
        );

        var changes = (await ReadAsync(before, "app=web")).ChangesTo(await ReadAsync(after, "app=web"), showsSecrets: false);

        Assert.Equal(
            ["deleted gone", "created new", "changed relabelled"],
            changes.Select(change => $"{change.Change} {change.Name.Name}")
        );
    }

    [Fact]
    public async Task Changes_AKindCantBeListed_ItsObjectsAreNotCalledDeleted()
    {
        var before = new ObjectServer(Sample.Object("Secret shop/key"));
        var after = new ObjectServer
        {
            Refuse = (_, path, _) => path == "/api/v1/secrets" ? (HttpStatusCode.InternalServerError, "no key") : null,
        };

        var later = await ReadAsync(after, null);

        Assert.Empty((await ReadAsync(before, null)).ChangesTo(later, showsSecrets: false));
        Assert.Equal("secrets", Assert.Single(later.Reader.Unreadable).Key);
    }

    [Theory]
    [InlineData(false, "-  password: (hidden)\n+  password: (hidden, another value)\n")]
    [InlineData(true, "-  password: hunter1\n+  password: hunter2\n")]
    public void Diff_Secret_ShowsValuesOnlyOnRequest(bool showsSecrets, string expected)
    {
        var (from, to) = (Secret("hunter1"), Secret("hunter2"));

        var diff = ObjectDiff.Between(from.Name, from.Json, to.Json, showsSecrets);

        Assert.Contains(expected, diff.Replace("'", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Equal(showsSecrets, diff.Contains("hunter", StringComparison.Ordinal));
        Assert.Equal(
            showsSecrets,
            ObjectDiff.Between(from.Name, from.Json, null, showsSecrets).Contains("hunter", StringComparison.Ordinal)
        );

        static ApiObject Secret(string password) =>
            Sample.Object("Secret shop/key", $"data: {{password: {password}}}", $"annotations: {{last-applied-configuration: {password}}}");
    }

    [Fact]
    public void Diff_OnlyIndentationOfAFileChanged_IsShown()
    {
        var (from, to) = (
            Sample.Object("ConfigMap shop/a", "data: {f: \"a:\\n  b: 1\\n\"}"),
            Sample.Object("ConfigMap shop/a", "data: {f: \"a:\\nb: 1\\n\"}")
        );

        Assert.Contains(
            "-      b: 1\n+    b: 1\n",
            ObjectDiff.Between(from.Name, from.Json, to.Json, showsSecrets: false),
            StringComparison.Ordinal
        );
    }

    private static async Task<ObjectDiffSide> ReadAsync(ObjectServer server, string? selector)
    {
        using var client = server.Connect();
        return await ObjectDiffSide.ReadAsync(client, snapshot: null, Sample.Selection(selector: selector), Cancellation);
    }
}
