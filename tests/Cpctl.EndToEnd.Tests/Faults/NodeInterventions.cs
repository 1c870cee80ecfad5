using Cpctl.EndToEnd.Tests.Members;
using static Cpctl.EndToEnd.Tests.Faults.InterventionCatalogue;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Faults for the soak test that kill processes, damage files, or stop or disconnect a machine.</summary>
internal static class NodeInterventions
{
    /// <summary>A script that moves the manifests of etcd and the agent back, unless the node has written new ones.</summary>
    private const string PutBack = $"""
        for pod in etcd cpctl-agent; do ls {ManifestFolder}/$pod*.yaml || mv /root/away/$pod*.yaml {ManifestFolder}/; done; rm -rf /root/away
        """;

    public static IReadOnlyList<Intervention> All { get; } =
    [
        .. new[] { "etcd", "kube-apiserver", "kube-controller", "kube-scheduler", "kubelet", "containerd" }.Select(process =>
            OnNode($"{process} killed", $"pkill -9 -x {process} || true")
        ),
        OnNode("agent killed", KillAgent) with
        {
            Needs = InterventionNeeds.Containers,
        },
        OnNode("operator killed", "pkill -9 -f '^/usr/bin/cpctl operator' || true"),
        OnHost(
            "all operators and agents of a node stopped for a while",
            "pkill -STOP -f '^/usr/bin/cpctl (agent|operator)' || true",
            "pkill -CONT -f '^/usr/bin/cpctl (agent|operator)' || true"
        ) with
        {
            NamedBy = "^(?=.*NODE).*agent",
        },
        OnNode("signers lost", "rm -f /var/lib/cpctl/signers/signers.json"),
        OnNode("the agent's journal torn", $"printf '{{\"time\":\"20' >> /var/lib/cpctl/journal/agent.jsonl; {KillAgent}") with
        {
            Needs = InterventionNeeds.Containers,
        },
        OnNode(
            "copies beside manifests",
            $"cd {ManifestFolder}; cp kube-scheduler.yaml{{,.bak}} && cp kube-controller-manager.yaml{{,~}} && cp $(ls etcd*.yaml | head -1) etcd-r1-backup.yaml",
            $"cd {ManifestFolder}; rm -f kube-scheduler.yaml.bak kube-controller-manager.yaml~ etcd-r1-backup.yaml"
        ) with
        {
            NamedBy = @"yaml\.bak|backup\.yaml",
            IsOverAsync = target => target.Node.SucceedsAsync($"test ! -e {ManifestFolder}/etcd-r1-backup.yaml"),
            Needs = InterventionNeeds.Manifests | InterventionNeeds.EtcdData,
        },
        new("etcd frozen", InterventionKind.Node, target => MemberFaults.FreezeAsync(target.Node, 5)),
        new(
            "node loses its power",
            InterventionKind.Machine,
            target => target.Node.KillAsync(TestContext.Current.CancellationToken),
            target => target.Node.StartAsync(TestContext.Current.CancellationToken)
        )
        {
            NamedBy = Intervention.DrawnNode,
            Needs = InterventionNeeds.Boot | InterventionNeeds.Agent,
        },
        new("node cut off", InterventionKind.Machine, target =>
            MemberFaults.CutOffAsync(target.Node, target.Nodes.Except([target.Node]), 15)
        )
        {
            Needs = InterventionNeeds.Boot,
        },
        new("a Node deleted and its machine restarted", InterventionKind.Machine, async target =>
        {
            await target.Other.AsAdministratorAsync($"kubectl delete node {target.Node.Name} --wait=false --ignore-not-found");
            await target.Node.PowerCycleAsync();
        }) { Needs = InterventionNeeds.Boot | InterventionNeeds.Writes | InterventionNeeds.Agent },
        new(
            "a recovery asked for where others serve",
            InterventionKind.Machine,
            async target =>
            {
                var others = string.Join(',', target.Nodes.Except([target.Node]).Select(node => node.Name));
                await target.Node.BashAsync("systemctl stop cpctl-repair");
                await target.Node.BashAsync(
                    $"mkdir -p /root/away; mv {ManifestFolder}/etcd*.yaml {ManifestFolder}/cpctl-agent*.yaml /root/away/ || true"
                );
                var answer = await target.Node.CpctlAsync("recover", "quorum", "--yes", "--absent-are-off", others);
                Assert.True(answer.ExitCode != 0, $"recover quorum went on while the others serve: {answer.Output}{answer.Error}");
            },
            target => target.Node.BashAsync($"{PutBack}; systemctl start cpctl-repair")
        )
        {
            Needs = InterventionNeeds.Agent | InterventionNeeds.Manifests,
        },
    ];
}
