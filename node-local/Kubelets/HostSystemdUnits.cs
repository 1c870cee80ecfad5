using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Generates the systemd units that act on the host for the containerized agent: one configures and reboots the machine, one stops the
/// control plane gracefully at shutdown, and one repairs the node. All run the cpctl that the agent copies to the host and upgrades.
/// </summary>
internal static class HostSystemdUnits
{
    public const string RequestPath = "cpctl-machine.path";
    public const string Service = "cpctl-machine.service";
    public const string Shutdown = "cpctl-shutdown.service";
    public const string Repair = "cpctl-repair.service";

    /// <summary>
    /// The path of the systemd drop-in for every container's scope. systemd matches drop-in directories by unit name prefix.
    /// </summary>
    private const string Containers = "cri-containerd-.scope.d/20-cpctl.conf";

    /// <summary>
    /// The drop-in that keeps containers running at shutdown until cpctl-shutdown.service has finished. From a machine's second boot on,
    /// the kubelet's slices conflict with shutdown.target, so systemd would otherwise stop all containers at once, including the agent.
    /// </summary>
    private const string KeepContainers = $"""
        {KubeletUnits.Mark}
        [Unit]
        Before={Shutdown}

        """;

    /// <returns>The name and content of each unit.</returns>
    public static IReadOnlyList<(string Unit, string Text)> All(NodePaths paths)
    {
        var bin = paths.OnNode(paths.BinDirectory);
        // Start cpctl through a shell, because SELinux does not let systemd itself execute a program in /var/lib.
        var machine = $"exec {KubeletPreStartHook.Machine(bin)}";
        return
        [
            (RequestPath, Watch(paths)),
            (Service, Serve(paths, machine)),
            (Shutdown, HandOver(paths, machine)),
            (Repair, Repairing(paths, bin)),
            (Containers, KeepContainers),
        ];
    }

    /// <summary>
    /// The text of the systemd unit that periodically repairs the files that the agent's pod needs to start. It loops instead of using a
    /// timer, which would log three journal lines on each run. The agent also needs cpctl's state directory. The shell recreates that
    /// directory, because the host's copy of cpctl is inside it and would be deleted with it.
    /// </summary>
    private static string Repairing(NodePaths paths, string bin) =>
        $"""
            {KubeletUnits.Mark}
            [Unit]
            Description=Repair what cpctl's agent needs to start
            After=local-fs.target remote-fs.target
            StartLimitIntervalSec=0

            [Service]
            ExecStart=/bin/sh -c 'while mkdir -p {paths.OnNode(paths.StateDirectory)}; do {KubeletPreStartHook.Repair(bin)}; sleep 20; done'
            SyslogIdentifier=cpctl-repair
            Restart=always
            RestartSec=20

            [Install]
            WantedBy=multi-user.target

            """;

    private static string Watch(NodePaths paths) =>
        $"""
            {KubeletUnits.Mark}
            [Unit]
            Description=Start the machine service on request of cpctl's agent

            [Path]
            PathExists={paths.OnNode(paths.MachineRequestFile)}

            [Install]
            WantedBy=multi-user.target

            """;

    private static string Serve(NodePaths paths, string machine) =>
        $"""
            {KubeletUnits.Mark}
            [Unit]
            Description=Configure and reboot the machine for cpctl's agent
            ConditionPathExists={paths.OnNode(paths.MachineRequestFile)}
            StartLimitIntervalSec=0

            [Service]
            Environment=DOTNET_GCgen0size=400000
            ExecStart=/bin/sh -c '{machine} serve'
            SyslogIdentifier=cpctl-machine
            Restart=on-failure
            RestartSec=5

            """;

    /// <summary>
    /// The text of the unit that drains the API server and moves the virtual IP and etcd's leadership at shutdown. systemd stops units in
    /// reverse start order, so this unit's ExecStop runs after the kubelet has stopped, while containerd and the network still work.
    /// </summary>
    private static string HandOver(NodePaths paths, string machine) =>
        $"""
            {KubeletUnits.Mark}
            [Unit]
            Description=Hand the node's work to other nodes before a shutdown
            After=containerd.service network.target
            Before={KubeletUnits.Kubelet}

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/sh -c 'mkdir -p {paths.OnNode(paths.RunDirectory)} && touch {paths.OnNode(paths.MachineUnitsMarker)}'
            ExecStop=-/bin/sh -c 'test "$$(systemctl is-system-running)" = stopping && {machine} shutdown'
            TimeoutStopSec=90
            SyslogIdentifier=cpctl-shutdown

            [Install]
            WantedBy=multi-user.target

            """;
}
