using static Cpctl.EndToEnd.Tests.Faults.InterventionCatalogue;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Faults of a single machine for the soak test, taken from other projects' bug reports. After each, the node's last healthy report could
/// wrongly stay in the status.
/// </summary>
internal static class NodeAccidents
{
    private const string State = "/var/lib/cpctl/agent-state.json";
    private const string KeptState = "/var/lib/containerd/agent-state.json";
    private const string KeptImage = "cpctl.local/kept:1";
    private const string Sandbox = """sandbox=$(containerd config dump 2>/dev/null | sed -nE 's/^ *sandbox(_image)? = .(.+).$/\2/p')""";
    private const string DropIn = "/run/systemd/system/cpctl-machine.service.d";

    /// <summary>A script that installs a firewall with the ports of kubeadm's guides, except 6443.</summary>
    private const string Firewall = """
        nft -f - <<'END'
        table inet accident {
          chain input {
            type filter hook input priority 0; policy accept;
            iifname "eth0" tcp flags & (syn | ack) == syn tcp dport != { 22, 2379, 2380, 10250, 10256, 10257, 10259 } drop
          }
        }
        END
        """;

    public static IReadOnlyList<Intervention> All { get; } =
    [
        OnHost("containerd stopped", "systemctl stop containerd", "systemctl start containerd") with
        {
            NamedBy = "^(?=.*NODE).*(containerd|container runtime)",
            Needs = InterventionNeeds.Agent | InterventionNeeds.Writes,
        },
        OnHost("a firewall closes an API server", Firewall, "nft add table inet accident; nft delete table inet accident") with
        {
            NamedBy = "^(?=.*NODE).*(firewall|644[345])",
            Needs = InterventionNeeds.Agent | InterventionNeeds.Boot | InterventionNeeds.Writes,
        },
        new(
            "read-only manifests and a rollout",
            InterventionKind.Request,
            async target =>
            {
                // A running container does not see a new mount.
                await target.Node.BashAsync($"mount --bind -o ro {ManifestFolder} {ManifestFolder} && {{ {KillAgent}; }}");
                await ChangeSchedulerAsync(target);
            },
            target => target.Node.BashAsync($"! mountpoint -q {ManifestFolder} || umount -l {ManifestFolder} && {{ {KillAgent}; }}")
        )
        {
            NamedBy = "read-only",
            Needs = InterventionNeeds.Rollout | InterventionNeeds.Agent | InterventionNeeds.Boot | InterventionNeeds.Manifests,
            AtMost = 2,
        },
        new(
            "the sandbox image removed and a rollout",
            InterventionKind.Request,
            async target =>
            {
                await target.Node.BashAsync(
                    $"{Sandbox}; ctr -n k8s.io images tag --force $sandbox {KeptImage} && ctr -n k8s.io images rm $sandbox"
                );
                await ChangeSchedulerAsync(target);
            },
            target => target.Node.BashAsync($"{Sandbox}; ctr -n k8s.io images tag --force {KeptImage} $sandbox")
        )
        {
            NamedBy = "sandbox|/pause:",
            Needs = InterventionNeeds.Rollout | InterventionNeeds.Agent,
            AtMost = 2,
        },
        new("a reboot cancelled while the machine service crashes", InterventionKind.Request, RequestRebootAsync, CancelRebootAsync)
        {
            NamedBy = "machine service|cpctl-machine",
            CheckAsync = async target =>
                Assert.True(await target.Node.SucceedsAsync("test -e /run/same-boot"), $"{target.Node.Name} has rebooted"),
            Needs = InterventionNeeds.Boot | InterventionNeeds.Cordon | InterventionNeeds.Rollout,
            AtMost = 2,
        },
        new("an empty state file after a power cut", InterventionKind.Machine, EmptyStateAsync, RestoreStateAsync)
        {
            NamedBy = "agent-state",
            IsOverAsync = target => target.Node.SucceedsAsync($"test -s {State}"),
            Needs = InterventionNeeds.Agent | InterventionNeeds.Boot,
        },
        new("a clone boots beside its original", InterventionKind.Machine, CloneAsync, RemoveCloneAsync)
        {
            NamedBy = "two machines",
            Needs = InterventionNeeds.Agent | InterventionNeeds.EtcdData | InterventionNeeds.Manifests,
            AtMost = 1,
        },
    ];

    /// <summary>Changes a harmless setting whose rollout is short.</summary>
    private static Task<string> ChangeSchedulerAsync(InterventionTarget target) =>
        target.Other.AsAdministratorAsync(
            SettingInterventions.PatchSpec($$"""{"scheduler": {"extraArgs": {"log-flush-frequency": "{{5000 + target.Number}}ms"} } }""")
        );

    private static async Task RequestRebootAsync(InterventionTarget target)
    {
        await target.Node.BashAsync(
            $"touch /run/same-boot; mkdir -p {DropIn}; printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\n' > {DropIn}/crash.conf; "
                + "systemctl daemon-reload && systemctl try-restart cpctl-machine.service"
        );
        await target.Other.AsAdministratorAsync($"cpctl node reboot {target.Node.Name} --no-wait --skip-drain");
    }

    private static async Task CancelRebootAsync(InterventionTarget target)
    {
        await target.Other.AsAdministratorAsync($"cpctl node reboot {target.Node.Name} --cancel");
        await target.Node.BashAsync($"rm -rf {DropIn}; systemctl daemon-reload");
    }

    private static async Task EmptyStateAsync(InterventionTarget target)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await target.Node.KillAsync(cancellationToken);
        File.Copy(target.Node.Disks.Here(State), target.Node.Disks.Here(KeptState), overwrite: true);
        await File.WriteAllBytesAsync(target.Node.Disks.Here(State), [], cancellationToken);
        await target.Node.StartAsync(cancellationToken);
    }

    /// <summary>
    /// Asserts that the node has rebuilt its emptied state file. If not, it restores the saved copy, so that the run can go on.
    /// </summary>
    private static async Task RestoreStateAsync(InterventionTarget target)
    {
        try
        {
            await Eventually.HoldsAsync("the node has rebuilt its state", TimeSpan.FromMinutes(1), async () =>
                await target.Node.SucceedsAsync($"test -s {State}") ? null : $"{State} is empty"
            );
        }
        finally
        {
            await target.Node.BashAsync($"test -s {State} || cat {KeptState} > {State}");
        }
    }

    /// <summary>Copies the node's files while its etcd stands still, as a disk snapshot would, and starts a kubelet on them.</summary>
    private static async Task CloneAsync(InterventionTarget target)
    {
        const string archive = "/var/lib/containerd/clone.tar";
        var clone = await target.Cluster.AddAsync("clone1");
        target.Added.Push(clone);
        await target.Node.BashAsync(
            $$"""
            cd /; pkill -STOP -x etcd; trap 'pkill -CONT -x etcd' EXIT
            tar --numeric-owner --sparse --ignore-failed-read -cf {{archive}} etc/kubernetes etc/machine-id etc/systemd/system/cpctl-* \
              etc/systemd/system/kubelet.service.d var/lib/cpctl var/lib/etcd var/lib/kubelet/{config.yaml,cpctl.env,pki} || [ $? = 1 ]
            """
        );
        File.Move(target.Node.Disks.Here(archive), clone.Disks.Here(archive));
        await clone.BashAsync(
            $"set -e; tar -C / --numeric-owner -xpf {archive}; hostname {target.Node.Name}; cd /etc/systemd/system; "
                + "systemctl daemon-reload; systemctl restart --no-block cpctl-*.path kubelet"
        );
    }

    private static async Task RemoveCloneAsync(InterventionTarget target)
    {
        while (target.Added.TryPop(out var clone))
        {
            await Evidence.KeepAsync(clone);
            await target.Cluster.RemoveAsync(clone);
        }
    }
}
