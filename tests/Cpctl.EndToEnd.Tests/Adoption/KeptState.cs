using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>What an adoption must keep and an abort must restore, read without cpctl.</summary>
/// <param name="Members">The id and the peer URL of each etcd member.</param>
/// <param name="Kubelets">Each field of each kubelet's /configz, as "NODE FIELD VALUE".</param>
/// <param name="Machines">The files and the etcd service of each node.</param>
internal sealed record KeptState(string Members, string[] Kubelets, string[] Machines)
{
    private const string Service = """
        systemctl show etcd -p ActiveState -p UnitFileState -p DropInPaths
        stat -c '%n %U %a %F' /var/lib/etcd /var/lib/etcddisk/etcd /var/lib/etcddisk/etcd/member; true
        """;

    /// <summary>The kubelet's fields that cpctl sets itself, or raises to let a control-plane node hand over its work.</summary>
    private static readonly string[] OfCpctl =
    [
        "authentication.x509.clientCAFile",
        "registerWithTaints",
        "rotateCertificates",
        "shutdownGracePeriodCriticalPods",
        "tlsCertFile",
        "tlsCipherSuites",
        "tlsPrivateKeyFile",
    ];

    public static async Task<KeptState> ReadAsync(Node[] all)
    {
        var members = await all[0].BashAsync($"set -o pipefail; {HostEtcd.Access}\netcdctl member list | cut -d, -f1,4 | sort");
        var services = await Task.WhenAll(all.Select(node => node.BashAsync(Service)));
        return new(
            members,
            [.. (await Task.WhenAll(all.Select(node => KubeletAsync(all[0], node)))).SelectMany(Lines)],
            [.. (await KubeadmNodes.FilesAsync(all)).Zip(services, (files, service) => files + service)]
        );
    }

    public async Task IsKeptAsync(Node[] all)
    {
        var now = await ReadAsync(all);
        Assert.Multiple(
            () => Assert.Equal(Members, now.Members),
            () => AreSame(Kubelets.Where(IsChosen), now.Kubelets.Where(IsChosen)),
            () => Assert.All(now.Machines, machine => Assert.Contains("ActiveState=inactive", machine, StringComparison.Ordinal))
        );

        static bool IsChosen(string line) => !OfCpctl.Contains(line.Split(' ')[1], StringComparer.Ordinal);
    }

    public async Task IsRestoredAsync(Node[] all)
    {
        var now = await ReadAsync(all);
        Assert.Multiple(
            () => Assert.Equal(Members, now.Members),
            () => AreSame(Kubelets, now.Kubelets),
            () => Assert.All(Machines.Zip(now.Machines), machine => AreSame(Lines(machine.First), Lines(machine.Second)))
        );
    }

    private static async Task<string> KubeletAsync(Node first, Node node)
    {
        const string Fields = """
            def fields($path): if type == "object" then to_entries[] | .key as $key | .value | fields($path + [$key])
              else "\($node) \($path | join(".")) \(tojson)" end;
            .kubeletconfig | fields([])
            """;
        var fields = "";
        await Eventually.HoldsAsync($"the /configz of {node.Name}", RolloutSteps.WaitLimit, async () =>
        {
            var path = $"/api/v1/nodes/{node.Name}/proxy/configz";
            fields = await first.KubectlAsync($"get --raw {path} | jq -r --arg node {node.Name} '{Fields}'");
            return fields.Length == 0 ? "no answer" : null;
        });
        return fields.Replace("/var/run/", "/run/", StringComparison.Ordinal);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Prints every line that differs, which Assert.Equal would not.</summary>
    private static void AreSame(IEnumerable<string> before, IEnumerable<string> after)
    {
        var (old, now) = (before.ToList(), after.ToList());
        string[] changed =
        [
            .. old.Except(now, StringComparer.Ordinal).Select(line => $"- {line}"),
            .. now.Except(old, StringComparer.Ordinal).Select(line => $"+ {line}"),
        ];
        Assert.True(changed.Length == 0, string.Join('\n', changed));
    }
}
