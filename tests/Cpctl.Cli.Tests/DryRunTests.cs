using System.Text;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.Cli.Tests.Fuzz;
using Cpctl.Cli.Tests.Release;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Tests.Users;

namespace Cpctl.Cli.Tests;

/// <summary>Every command reads or writes, and every write has a dry run.</summary>
[Trait("Category", "Unit")]
public sealed class DryRunTests : IDisposable
{
    /// <summary>A read may put its result into a new file, and may run servers for a backup, which it removes again.</summary>
    private const string Reads = """
        adopt plan, archive list, backup diff, backup inspect, backup list, backup log, backup open, certs inspect, certs list,
        completion, config migrate, config print, config validate, diff, doctor, etcd alarms, etcd inspect, etcd members, etcd status,
        etcd usage, images list, kubeconfig list, node describe, release verify, render, rollout diff, rollout history, rollout status,
        status, support, token list, ui, upgrade plan, version
        """;

    private const string Writes = """
        adopt abort, adopt start, apply, archive prune, backup copy, backup create, backup keygen, backup pause, backup prune,
        backup resume, backup verify, bootstrap, certs break-glass, certs renew, certs rotate, config init, eject, endpoint move,
        etcd alarms disarm, etcd defrag, etcd make-room, etcd move-leader, etcd repair, images build-kubelet, images load, images pull,
        images save, join, kubeconfig revoke, kubeconfig user, node demote, node pool, node promote, node reboot, node remove,
        node replace, node restart, node userdata, preflight, recover, recover quorum, release build, release publish, release sign,
        reset, restore, restore objects, rollout pause, rollout resume, rollout retry, rollout undo, token create, token delete, undelete,
        upgrade approve, upgrade commit, upgrade rehearse, upgrade undo, verify
        """;

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void EveryCommand_IsListed_AndTheWritesHaveDryRun()
    {
        var hasDryRun = CommandReference
            .Commands(CommandTree.Build(CliServices.OfProcess()))
            .Select(entry => entry.Command)
            .Where(command => command.Action is not null)
            .ToLookup(command => command.Options.Any(option => option.Name == "--dry-run"), CommandNameFormatter.Of);

        Assert.Equal(Writes.Split(',', StringSplitOptions.TrimEntries), hasDryRun[true].Order(StringComparer.Ordinal));
        Assert.Equal(Reads.Split(',', StringSplitOptions.TrimEntries), hasDryRun[false].Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("token create", "/secrets", "cpctl join api.invalid:6443 --token ")]
    [InlineData("token delete abcdef", "/secrets/bootstrap-token-abcdef", "token abcdef would be deleted")]
    [InlineData("kubeconfig user jane --server https://api.invalid", "/certificatesigningrequests", "jane would get a kubeconfig")]
    public async Task WriteToTheApi_IsSentAsADryRun(string line, string written, string printed)
    {
        using var signer = new SigningCluster();
        using var api = new DamagedApi(request =>
        {
            var answer = request.EndsWith("/cluster-info", StringComparison.Ordinal)
                ? ClusterInfo.Of("c", "api.invalid:6443", signer.AuthorityPem, Guid.Empty).ToJsonString()
                : """{"metadata": {"name": "x"}, "spec": {"controlPlaneEndpoint": "api.invalid:6443"}}""";
            return (200, Encoding.UTF8.GetBytes(answer));
        });
        var kubeconfig = api.WriteKubeconfig(_node.Paths.At("config"));

        var run = await CommandRun.OfAsync(_node, [.. line.Split(' '), "--dry-run", "--kubeconfig", kubeconfig]);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.StartsWith(printed, run.Output, StringComparison.Ordinal);
        Assert.EndsWith($"{written}?dryRun=All", api.Requests.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task UpgradeRehearse_ChecksTheVersion_AndWritesNoStatus()
    {
        using var api = new DamagedApi(_ => (200, """{"metadata": {"name": "cluster"}, "spec": {"version": "v1.33.4"}}"""u8.ToArray()));
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "own.invalid:6443").Save(_node.Paths);
        api.WriteKubeconfig(_node.Paths.AdminKubeconfig);

        var run = await CommandRun.OfAsync(_node, "upgrade", "rehearse", "--version", "v1.34.3", "--dry-run");
        var skip = await CommandRun.OfAsync(_node, "upgrade", "rehearse", "--version", "v1.35.0", "--dry-run");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.StartsWith("would rehearse v1.34.3 on cp1", run.Output, StringComparison.Ordinal);
        Assert.Equal(3, skip.ExitCode);
        Assert.DoesNotContain(api.Requests, request => request.Contains("/status", StringComparison.Ordinal));
    }

    [Fact]
    public async Task BackupDrill_ChecksTheBundle_AndRestoresNothing()
    {
        using var release = new ReleaseFixture("c658cfcd");
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "own.invalid:6443").Save(_node.Paths);

        var run = await CommandRun.OfAsync(_node, "backup", "verify", release.Bundle, "--drill", "--dry-run");

        run.AssertOutput(0, $"would restore {release.Bundle} on cp1");
        Assert.False(Directory.Exists(_node.Paths.DrillDirectory));
    }

    [Fact]
    public async Task BackupKeygen_WritesNoFile()
    {
        var file = _node.Paths.At("recovery.key");

        var run = await CommandRun.OfAsync(_node, "backup", "keygen", "-o", file, "--dry-run");

        Assert.Equal(new CommandRun(0, "", $"A new key would be written to {file}.\n"), run);
        Assert.False(File.Exists(file));
    }

    [Fact]
    public async Task Release_BuildAndSign_WriteNoFile()
    {
        const string build = "build ~/index.json --kubernetes v1.30.2 --etcd 3.5.31-0";
        using var folder = new ReleaseFolder();

        Assert.Contains("would be written", await folder.RunAsync($"{build} --dry-run"), StringComparison.Ordinal);
        Assert.False(File.Exists(folder["index.json"]));

        await folder.RunAsync(build);
        await folder.RunAsync("sign ~/index.json --key ~/key --password-file ~/password --dry-run");
        Assert.False(File.Exists(folder["index.json.minisig"]));
    }
}
