using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cluster.Manifests;
using Cpctl.Etcd.Tests.Real;
using Cpctl.NodeLocal.Tests;
using Cpctl.TestSupport;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Tests.Ssh;

namespace Cpctl.Workstation.Tests.Files;

/// <summary>URLs and charts in a cluster file, with a web server on loopback, and helm or a script in its place.</summary>
[Trait("Category", "Unit")]
public sealed class ManifestSourceTests : IDisposable
{
    private const string HelmVersion = "v4.2.0";
    private const string Manifest = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}";

    /// <summary>Notes its arguments, and prints a generated password and the values.</summary>
    private const string Helm = """
        cd "$(dirname "$0")"
        echo "$@" >arguments
        cat <<END
        Pulled: registry.example.org/a:1
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: a}
        stringData:
          password: p$(cat /proc/sys/kernel/random/uuid)
          $(cat values.yaml)
        ---
        {apiVersion: v1, kind: Service, metadata: {name: b, namespace: other}}
        END
        """;

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    private static string Digest => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Manifest)));

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task ReadObjectsAsync_UrlWithItsChecksum_BecomesASet() => Assert.Equal(Manifest, await DownloadAsync(200, Manifest));

    [Theory]
    [InlineData(200, ExitCode.BadInput, "has the sha256 ")]
    [InlineData(404, ExitCode.Unreachable, "404")]
    public async Task ReadObjectsAsync_AnotherAnswer_IsRefused(int status, ExitCode code, string why)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => DownloadAsync(status, $"{Manifest}\n"));

        Assert.Equal(code, error.Code);
        Assert.Contains(why, error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReadObjectsAsync_Chart_IsRenderedForTheClusterAndItsNamespace()
    {
        var objects = ManifestParser.Read("net", await RenderAsync("mode: 'yes'"));

        Assert.Equal(["edge", "other"], objects.Select(obj => (string)obj["metadata"]!["namespace"]!));
        Assert.Equal("yes", (string?)objects[0]["stringData"]!["mode"]);
        Assert.Equal(
            "template --namespace=edge --kube-version=v1.33.4 --include-crds --no-hooks --repo=https://charts.example.org --version=1.2.3 "
                + $"--values={At("values.yaml")} -- net a\n",
            await File.ReadAllTextAsync(At("arguments"), Cancellation)
        );
    }

    [Fact]
    public async Task ReadObjectsAsync_ChartThatGeneratesAPassword_ChangesItsMarkOnlyWithItsValues()
    {
        string[] texts = [await RenderAsync("mode: a"), await RenderAsync("mode: a"), await RenderAsync("mode: b")];
        string[] marks = [.. texts.Select(text => text.Split('\n')[0])];

        Assert.NotEqual(texts[0], texts[1], StringComparer.Ordinal);
        Assert.StartsWith(ManifestStorage.RenderedMark, marks[0], StringComparison.Ordinal);
        Assert.Equal(marks[0], marks[1]);
        Assert.NotEqual(marks[0], marks[2], StringComparer.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ReadObjectsAsync_RealHelm_RendersCrdsAndValuesWithoutHooks_AndKeepsItsMark()
    {
        const string fields = "chart: chart, namespace: edge, values: values.yaml";
        var programs = Path.Combine(TestFolders.Cache, "helm", HelmVersion);
        await EtcdRelease.RunScriptAsync("fetch-release.sh", "helm", HelmVersion, programs);
        File.CreateSymbolicLink(At("helm"), Path.Combine(programs, "helm"));
        Write("values.yaml", "mode: 'yes'");
        Write("chart/Chart.yaml", "apiVersion: v2\nname: a\nversion: 1.2.3");
        Write("chart/crds/a.yaml", "---\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: as.b.org}");
        Write("chart/templates/empty.yaml", "# Only a comment.");
        Write("chart/templates/hook.yaml", "apiVersion: v1\nkind: Pod\nmetadata: {name: a, annotations: {helm.sh/hook: pre-delete}}");
        Write(
            "chart/templates/secret.yaml",
            """
            apiVersion: v1
            kind: Secret
            metadata: {name: a}
            stringData:
              password: p{{ randAlphaNum 20 }}
              given: {{ .Release.Name }} {{ .Release.Namespace }} {{ .Capabilities.KubeVersion }} {{ .Values.mode }}
            """
        );

        var (text, again) = (await ReadAsync(fields), await ReadAsync(fields));

        var objects = ManifestParser.Read("net", text);
        Assert.Equal(["CustomResourceDefinition", "Secret"], objects.Select(obj => (string)obj["kind"]!));
        Assert.Equal("net edge v1.33.4 yes", (string?)objects[1]["stringData"]!["given"]);
        Assert.NotEqual(text, again, StringComparer.Ordinal);
        Assert.Equal(text.Split('\n')[0], again.Split('\n')[0]);

        void Write(string name, string content) => TemporaryNode.Write(At(name), content);
    }

    [Fact]
    public async Task ReadObjectsAsync_HelmFails_QuotesIt()
    {
        await TestScript.WriteAsync(At("helm"), "echo 'Error: no such version' >&2; exit 1");

        var error = await Assert.ThrowsAsync<CpctlException>(() => ReadAsync("chart: a, version: 1.2.3"));

        Assert.Equal((ExitCode.BadInput, "helm can't render chart a: Error: no such version"), (error.Code, error.Why));
    }

    private string At(string name) => Path.Combine(_folder.FullName, name);

    private async Task<string> RenderAsync(string values)
    {
        await TestScript.WriteAsync(At("helm"), Helm);
        await File.WriteAllTextAsync(At("values.yaml"), values, Cancellation);
        return await ReadAsync("chart: a, repo: 'https://charts.example.org', version: 1.2.3, namespace: edge, values: values.yaml");
    }

    private async Task<string> DownloadAsync(int status, string body)
    {
        using var server = new TestServer(_ => TestServer.Response(status, body));
        return await ReadAsync($"url: 'http://{server.Host}/a.yaml', sha256: '{Digest}'");
    }

    /// <summary>Returns the text of the set net.</summary>
    private async Task<string> ReadAsync(string fields)
    {
        var text = $$"""
            apiVersion: cpctl.dev/v1beta1
            kind: ControlPlane
            metadata: {name: cluster}
            spec: {version: v1.33.4}
            ---
            apiVersion: cpctl.dev/v1beta1
            kind: Hosts
            spec:
              hosts: [{address: a, role: control-plane}]
              manifests: [{name: net, {{fields}} }]
            """;
        await File.WriteAllTextAsync(At("cluster.yaml"), text, Cancellation);
        var file = await ClusterFile.ReadAsync(At("cluster.yaml"), Cancellation);
        file.Helm = At("helm");

        var objects = KubectlManifestFile.Read(await file.ReadObjectsAsync(Cancellation), "objects");
        Assert.Equal("manifests-net", (string?)objects.Cluster!["manifests"]![0]!["configMap"]);
        return (string)Assert.Single(objects.ConfigMaps)["data"]!["net.yaml"]!;
    }
}
