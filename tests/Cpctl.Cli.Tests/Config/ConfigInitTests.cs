using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Age;

namespace Cpctl.Cli.Tests.Config;

[Trait("Category", "Unit")]
public sealed class ConfigInitTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new() { KubeletAnswer = "Kubernetes v1.34.3" };

    private string Config => _node.Paths.At("cluster.yaml");

    private string Key => _node.Paths.At("recovery.key");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Init_NoOptions_WritesAValidFileWhoseBackupsTheNewKeyOpens()
    {
        var run = await RunAsync(Config);

        var spec = await ReadAsync();
        var identity = Assert.Single(AgeIdentity.ParseFile(await File.ReadAllTextAsync(Key, Cancellation)));
        Assert.Equal((0, "v1.34.3", true), (run.ExitCode, spec.Version, spec.KubeProxy.Enabled));
        Assert.Equal((true, "24h"), (spec.Upgrade?.Rehearse, spec.Upgrade?.Trial?.Duration));
        Assert.NotNull(spec.Dns);
        Assert.NotNull(spec.PodNetwork);
        Assert.NotNull(spec.Backup?.Schedule);
        Assert.Equal([identity.Recipient.ToString()], spec.Backup.Recipients);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Key));
        Assert.Contains(Key, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Init_TheDefaultEtcdLacksSecurityFixes_OffersALineThatNamesTheFixedOne()
    {
        await RunAsync(Config);
        Assert.True(string.IsNullOrEmpty((await ReadAsync()).Etcd.Version));

        var text = await File.ReadAllTextAsync(Config, Cancellation);
        await File.WriteAllTextAsync(Config, text.Replace("# etcd: ", "etcd: ", StringComparison.Ordinal), Cancellation);

        Assert.Equal("3.6.14-0", (await ReadAsync()).Etcd.Version);
    }

    [Fact]
    public async Task Init_Options_AreInTheFileAndNoKeyIsCreated()
    {
        var recipient = AgeIdentity.Create().Recipient.ToString();

        await RunAsync(Config, "--version", "v1.33.4", "--endpoint", "api.example.org:6443", "--virtual-ip", "10.0.0.10", "-r", recipient);

        var spec = await ReadAsync();
        Assert.Equal(("v1.33.4", "api.example.org:6443", "10.0.0.10"), (spec.Version, spec.ControlPlaneEndpoint, spec.VirtualIP?.Address));
        Assert.Equal([recipient], spec.Backup?.Recipients);
        Assert.False(File.Exists(Key));
    }

    [Fact]
    public async Task Init_Patch_AddsAndRemovesSettings()
    {
        var patch = TemporaryNode.Write(
            _node.Paths.At("patch.yaml"),
            """spec: {version: v1.20.3, backup: null, dns: {replicas: 3}, apiServer: {extraFiles: {a: "one\n\n two\n\n"}}}"""
        );
        _host.Programs.Clear();

        await RunAsync(Config, "--patch", patch);

        var spec = await ReadAsync();
        Assert.Equal(("v1.20.3", 3, "one\n\n two\n\n"), (spec.Version, spec.Dns?.Replicas, spec.ApiServer.ExtraFiles?["a"]));
        Assert.Null(spec.Backup);
        Assert.False(File.Exists(Key));
    }

    [Theory]
    [InlineData("cluster.yaml")]
    [InlineData("recovery.key")]
    public async Task Init_FileExists_ChangesNothing(string name)
    {
        var existing = TemporaryNode.Write(Path.Combine(_node.Paths.Root, name), "mine");

        Assert.Equal(3, (await RunAsync(Config)).ExitCode);
        Assert.Equal([existing], Directory.GetFileSystemEntries(_node.Paths.Root));
        Assert.Equal("mine", await File.ReadAllTextAsync(existing, Cancellation));
    }

    [Theory]
    [InlineData("--version", "1.34", "spec.version")]
    [InlineData("--kubernetes", "1.34", "spec.version")]
    [InlineData("--endpoint", "a:6443\ndns: null", "spec.controlPlaneEndpoint")]
    [InlineData("--virtual-ip", "10.96.0.1", "spec.virtualIP")]
    [InlineData("--recipient", "age1short", "spec.backup.recipients")]
    [InlineData("--recovery-key", "", "a file name each")]
    [InlineData("--hosts", "one,two", "one,two is not a host")]
    [InlineData("--hosts", "a@one,a@two", "commas do not separate hosts")]
    [InlineData("--ssh-config", "file", "works only with --hosts")]
    public async Task Init_BadOption_NamesItAndWritesNothing(string option, string value, string expected)
    {
        var run = await RunAsync(Config, option, value);

        run.AssertError(2, expected);
        Assert.Empty(Directory.GetFileSystemEntries(_node.Paths.Root));
    }

    [Fact]
    public async Task Init_ConfigurationCannotBeWritten_LeavesNoKey()
    {
        var notAFolder = TemporaryNode.Write(Config);

        Assert.Equal(2, (await RunAsync(Path.Combine(notAFolder, "below.yaml"), "--recovery-key", Key)).ExitCode);
        Assert.False(File.Exists(Key));
    }

    [Fact]
    public async Task Init_DryRun_PrintsNoRecipientWhoseKeyIsLost()
    {
        var run = await RunAsync(Config, "--dry-run");

        Assert.Contains("dns: {}", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("age1", run.Output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_node.Paths.Root));
    }

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_node, _host, ["config", "init", .. arguments]);

    private async Task<ControlPlaneSpec> ReadAsync() => (await ConfigFile.ReadNewClusterAsync(Config, Cancellation)).Spec;
}
