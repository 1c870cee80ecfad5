using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class NextStepsMessageTests : IDisposable
{
    private const string Plugin =
        "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a}, spec: {template: {spec: {hostNetwork: true}}}}";
    private const string Dns = "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {clusterIP: 10.96.0.10}}";
    private const string Other = "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: 1}";

    private readonly TemporaryNode _node = new();
    private readonly ControlPlaneSpec _spec = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(Other, "No network plugin, No DNS, No scheduled backups")]
    [InlineData(Plugin, "No DNS, No scheduled backups")]
    [InlineData(Dns, "No network plugin, No scheduled backups")]
    public void Missing_Manifests_CountForWhatTheyHold(string manifest, string expected) =>
        Assert.Equal(expected, Titles([ManifestFileLoader.ToConfigMap("a.yaml", manifest)]));

    [Theory]
    [InlineData("10-bridge.conflist", "")]
    [InlineData(".kubernetes-cni-keep", "No network plugin")]
    public void Missing_DnsAndBackupsInTheSpec_LeavesThePlugin(string fileOfMachine, string expected)
    {
        (_spec.Dns, _spec.Backup) = (new DnsSpec(), new BackupSpec { Schedule = "0 2 * * *" });
        TemporaryNode.Write(_node.Paths.At($"etc/cni/net.d/{fileOfMachine}"));

        Assert.Equal(expected, Titles([]));
    }

    [Fact]
    public void Missing_RestoredCluster_HasTheAddonsOfItsBackup() => Assert.Equal("No scheduled backups", Titles([], isRestored: true));

    [Fact]
    public void Paragraphs_InALineForTheTerminal_KeepTheirLineBreaks() =>
        Assert.Equal("end\n\none\n  two", TerminalLine.Of($"end{NextStepsMessage.Paragraphs(["one\n  two"])}"));

    private string Titles(ConfigMap[] manifests, bool isRestored = false) =>
        string.Join(", ", NextStepsMessage.Missing(_spec, manifests, _node.Paths, isRestored).Select(text => text.Split(':')[0]));
}
