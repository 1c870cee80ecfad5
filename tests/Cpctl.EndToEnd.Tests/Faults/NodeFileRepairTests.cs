using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Files of a node are removed, emptied or overwritten, and the node repairs them without anybody's help.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class NodeFileRepairTests(SharedCluster cluster)
{
    private const string State = "/var/lib/cpctl";
    private const string AgentManifest = "/etc/kubernetes/manifests/cpctl-agent-*.yaml";
    private const string Revision = $"{State}/revisions/$(ls {State}/revisions | sort -n | tail -1)";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    /// <summary>The files that a node's agent needs in order to start and work.</summary>
    private static readonly string[] StartFiles =
    [
        $"{State}/agent-state.json",
        $"{State}/node.json",
        $"{State}/signers/sealing.key",
        $"{State}/config/settings.yaml",
        $"{State}/etcd/membership.json",
        $"{Revision}/revision.json",
        "/etc/kubernetes/agent.conf",
        "/etc/kubernetes/kubelet-local.conf",
        "/etc/kubernetes/pki/ca.crt",
        "/etc/kubernetes/pki/agent.key",
        "/var/lib/kubelet/config.yaml",
        "/var/lib/kubelet/cpctl.env",
        "/var/lib/kubelet/pki/kubelet-client.crt",
        AgentManifest,
    ];

    private static readonly string[] OtherFiles =
    [
        $"{State}/signers/signers.json",
        $"{State}/encryption/config.yaml",
        $"{State}/config/kube-scheduler-*/*",
        $"{State}/credentials/kube-scheduler/scheduler.conf",
        $"{State}/bin/kubelet-guard",
        $"{State}/api-servers",
        $"{State}/control-plane.json",
        $"{State}/machine/sealing.key",
        $"{Revision}/staged.json",
        "/var/lib/etcd/cpctl-member.json",
        "/etc/kubernetes/admin.conf",
        "/etc/kubernetes/pki/sa.key",
        "/etc/kubernetes/pki/etcd/server.crt",
        "/etc/kubernetes/manifests/kube-scheduler.yaml",
        "/etc/systemd/system/kubelet.service.d/20-cpctl.conf",
        "/etc/systemd/system/cpctl-machine.service",
        "/etc/systemd/system/cpctl-repair.service",
    ];

    public static TheoryData<string> Damages => ["rm $file", ": > $file", "echo '{[ garbage' > $file"];

    private Node Victim => cluster.Nodes[^1];

    [Fact]
    public async Task Agent_GoneWithItsStateAndIdentityEmpty_IsBroughtBackByTheHost()
    {
        const string Sums = $"sha256sum {State}/node.json {AgentManifest}; grep lastGood {State}/agent-state.json";
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var before = await Victim.BashAsync(Sums);
        try
        {
            await Victim.BashAsync($"systemctl stop cpctl-repair && rm {AgentManifest}");
            await HoldsAsync("the agent has stopped", "! pgrep -f '^/usr/bin/cpctl agent'");
            await Victim.BashAsync($": > {State}/agent-state.json; : > {State}/node.json; nft delete table inet cpctl");
        }
        finally
        {
            await Victim.BashAsync("systemctl start cpctl-repair");
        }

        await ServesAsync();
        Assert.Equal(before, await Victim.BashAsync(Sums));
        await HoldsAsync("the agent is ready", "curl -sf http://127.0.0.1:10290/readyz");
    }

    [Theory]
    [Trait("Category", "Full")]
    [MemberData(nameof(Damages))]
    public async Task EachFile_DamagedOnARunningNode_IsRebuilt(string damage)
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        foreach (var pattern in StartFiles.Concat(OtherFiles))
            await IsRebuiltAsync(await DamageAsync(pattern, damage));

        await IsHealthyAsync();
    }

    [Theory]
    [Trait("Category", "Full")]
    [MemberData(nameof(Damages))]
    public async Task AllStartFiles_DamagedByAPowerCut_AreRebuilt(string damage)
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

        // Nothing may repair a file before the power is cut.
        await Victim.BashAsync("systemctl stop cpctl-repair kubelet; kill -STOP $(pgrep -f '^/usr/bin/cpctl agent')");
        var files = new List<string>();
        foreach (var pattern in StartFiles)
            files.Add(await DamageAsync(pattern, damage));

        await Victim.PowerCycleAsync();

        foreach (var file in files)
            await IsRebuiltAsync(file);
        await IsHealthyAsync();
    }

    [Theory]
    [Trait("Category", "Full")]
    [InlineData("/etc/kubernetes", "pki/apiserver.crt")]
    [InlineData($"{State}/bin", "cpctl")]
    [InlineData($"{State}/credentials/kube-scheduler", "scheduler.conf")]
    [InlineData($"{State}/revisions", "*/staged.json")]
    [InlineData($"{State}/locks", "agent.lock")]
    [InlineData("/run/cpctl", "agent.sock")]
    public async Task Directory_Deleted_IsRebuilt(string directory, string file)
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

        // A mount point can only be emptied.
        await Victim.BashAsync($"rm -rf {directory} || mountpoint -q {directory}");

        await HoldsAsync($"{directory} is back", $"ls {directory}/{file}");
        await IsHealthyAsync();
    }

    /// <returns>The file that the pattern names.</returns>
    private async Task<string> DamageAsync(string pattern, string damage) =>
        (await Victim.BashAsync($"files=({pattern}); file=${{files[-1]}}; test -s $file && {damage} && echo $file")).Trim();

    private Task IsRebuiltAsync(string file) => HoldsAsync($"{file} is rebuilt", $"test -s {file} && ! grep -q garbage {file}");

    private Task ServesAsync() => HoldsAsync("port 6443 serves", "curl -skf https://127.0.0.1:6443/readyz");

    private async Task IsHealthyAsync()
    {
        await ServesAsync();
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        await HoldsAsync("cpctl status is healthy", "cpctl status");
    }

    private Task HoldsAsync(string what, string command) =>
        Eventually.HoldsAsync(what, Limit, async () =>
            (await Victim.BashAsync($"said=$({{ {command}; }} 2>&1) || echo \"not yet: $said\"")).Trim() is { Length: > 0 } problem
                ? problem
                : null
        );
}
