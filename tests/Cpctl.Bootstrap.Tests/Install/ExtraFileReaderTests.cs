using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Install;

/// <summary>A new cluster's components have their files from a Secret before there is an API.</summary>
[Trait("Category", "Unit")]
public sealed class ExtraFileReaderTests : IDisposable
{
    private const string Password = "hunter2";

    private const string Objects = """
        apiVersion: v1
        kind: Secret
        metadata: {name: webhook}
        data: {ca.crt: YQ==}
        stringData: {webhook.yaml: "password: hunter2"}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: policy, namespace: cpctl-system}
        data: {policy.yaml: "kind: Policy"}
        """;

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Read_ListAsKubectlGetPrintsIt_GivesItsItems()
    {
        var objects = await ReadAsync("{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Secret, metadata: {name: webhook}}]}");

        Assert.Equal("webhook", Assert.Single(objects.Secrets).Metadata.Name);
    }

    [Fact]
    public async Task Read_ObjectsAsForKubectl_AreFilesAndOutliveAnInterruption()
    {
        var objects = await ReadAsync(Objects);
        Record(objects).Save(_node.Paths);

        var loaded = SavedBootstrapSettings.TryLoad(_node.Paths)!;
        Assert.Equal(["a", "password: hunter2", "kind: Policy"], loaded.Objects.FilesFor(Spec("webhook")).Files.Select(file => file.Text));
        Assert.All(loaded.Objects.Secrets, secret => Assert.Equal("cpctl-system", secret.Metadata.Namespace));
        Assert.Empty(loaded.DriftTo(Record(objects)));

        var drift = Assert.Single(loaded.DriftTo(Record(await ReadAsync(Objects.Replace(Password, "hunter3", StringComparison.Ordinal)))));
        Assert.StartsWith("--objects.Secret webhook: ", drift, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, drift, StringComparison.Ordinal);
    }

    /// <summary>Of an installation, and of a restore.</summary>
    [Fact]
    public async Task FirstNode_HasTheFilesBeforeThereIsAnApi()
    {
        var spec = Spec("webhook") with { Version = "v1.36.2" };
        var files = (await ReadAsync(Objects)).FilesFor(spec).Files;

        FirstNodeFiles
            .Of(spec, new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "10.0.0.1:6443"), _node.Paths, sourced: files)
            .Write(_node.Paths);

        var file = Path.Combine(_node.Paths.ConfigDirectory, "kube-apiserver-r1", "files", "webhook.yaml");
        Assert.Equal($"password: {Password}", await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public async Task Require_ObjectThatNoFileHas_IsRefusedWithItsName()
    {
        var objects = await ReadAsync(Objects);
        objects.RequireFor(Spec("webhook"));

        var error = Assert.Throws<CpctlException>(() => objects.RequireFor(Spec("other")));

        Assert.Equal(
            (ExitCode.BadInput, "spec.apiServer.extraFilesFrom[0]: Secret cpctl-system/other does not exist"),
            (error.Code, error.Why)
        );
    }

    [Theory]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: hunter2}}", "something else")]
    [InlineData("{apiVersion: v1, kind: Secret, data: {a: hunter2}}", "not valid")]
    [InlineData("{apiVersion: v1, kind: Secret, stringData: {a: hunter2}}", "no metadata.name")]
    [InlineData(
        "{apiVersion: v1, kind: Secret, metadata: {name: a, namespace: shop}, stringData: {a: hunter2}}",
        "only from namespace cpctl-system"
    )]
    [InlineData(
        "{apiVersion: v1, kind: Secret, metadata: {name: a}}\n---\n{apiVersion: v1, kind: Secret, metadata: {name: a}}",
        "Secret a is given 2 times"
    )]
    [InlineData("kind: [hunter2", "not valid")]
    public async Task Read_SomethingElse_IsRefusedWithoutItsContent(string text, string words)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => ReadAsync(text));

        Assert.Contains(words, error.Why, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, error.Message, StringComparison.Ordinal);
    }

    private static ControlPlaneSpec Spec(string secret) =>
        new()
        {
            ApiServer = new ApiServerSpec
            {
                ExtraFilesFrom = [new ExtraFilesSource { Secret = secret }, new ExtraFilesSource { ConfigMap = "policy" }],
            },
        };

    private static SavedBootstrapSettings Record(ExtraFileSources objects) =>
        new("cp1", "10.0.0.1", new ControlPlane(), new ControlPlane()) { Objects = objects };

    private Task<ExtraFileSources> ReadAsync(string text) =>
        ExtraFileReader.ReadAsync([TemporaryNode.Write(_node.Paths.At("objects.yaml"), text)], TestContext.Current.CancellationToken);
}
