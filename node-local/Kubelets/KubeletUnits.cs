using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Generates the kubelet's systemd units. A drop-in points kubelet.service at cpctl's files; the service itself is added if it is missing.
/// One path unit restarts the kubelet when the agent creates a request file. Another supervises a new kubelet configuration until it is
/// known to work. The agent signals through files because it can't reach systemd from its container.
/// </summary>
public static class KubeletUnits
{
    public const string Kubelet = "kubelet.service";
    public const string RestartPath = "cpctl-kubelet-restart.path";
    public const string TrialPath = "cpctl-kubelet-trial.path";
    public const string RestartService = "cpctl-kubelet-restart.service";
    public const string TrialService = "cpctl-kubelet-trial.service";

    private const string KubeletDropIn = Kubelet + ".d/20-cpctl.conf";

    /// <summary>A drop-in that sorts last. Written only if another drop-in, such as override.conf, overrides cpctl's ExecStart.</summary>
    private const string LastDropIn = Kubelet + ".d/zz-cpctl.conf";

    private const string Folder = "etc/systemd/system/";

    /// <summary>The marker at the start of every file that cpctl writes for systemd.</summary>
    public const string Mark = "# Written by cpctl.";

    /// <summary>The directories in which packages and administrators put systemd units (systemd.unit(5)).</summary>
    public static IReadOnlyList<string> Folders { get; } =
    [Folder, "run/systemd/system/", "usr/local/lib/systemd/system/", "usr/lib/systemd/system/", "lib/systemd/system/"];

    /// <summary>A minimal unit for a kubelet that came without one. The drop-in supplies the command line.</summary>
    private const string Service = $"""
        {Mark}
        [Unit]
        Description=kubelet: the Kubernetes node agent
        Wants=network-online.target
        After=network-online.target

        """;

    /// <param name="paths">Where the kubelet's files are.</param>
    /// <param name="kubelet">The path of the kubelet binary.</param>
    /// <param name="systemctl">The path of systemctl.</param>
    /// <returns>The path on this machine and the content of each file.</returns>
    public static IReadOnlyList<(string File, string Text)> All(NodePaths paths, string kubelet, string systemctl) =>
        [
            .. HasKubelet(paths) ? [] : new[] { (FileOf(paths, Kubelet), Service) },
            (FileOf(paths, KubeletDropIn), DropIn(paths, kubelet)),
            .. IsOverridden(paths) ? new[] { (FileOf(paths, LastDropIn), $"{Mark}\n[Service]\n{ExecStart(kubelet)}\n") } : [],
            (FileOf(paths, RestartPath), Path(paths)),
            (FileOf(paths, RestartService), Restart(paths, systemctl)),
            (FileOf(paths, TrialPath), TrialWatch(paths)),
            (FileOf(paths, TrialService), Trial(paths)),
            .. HostSystemdUnits.All(paths).Select(unit => (FileOf(paths, unit.Unit), unit.Text)),
        ];

    /// <summary>The existing unit files that cpctl wrote, in this or an earlier run.</summary>
    public static IReadOnlyList<string> Present(NodePaths paths) =>
        [
            .. new[] { Kubelet, KubeletDropIn, LastDropIn, RestartPath, RestartService, TrialPath, TrialService }
                .Concat(HostSystemdUnits.All(paths).Select(unit => unit.Unit))
                .Select(unit => FileOf(paths, unit))
                .Where(IsOurs),
        ];

    /// <summary>Deletes files returned by <see cref="Present"/>, and drop-in directories that become empty.</summary>
    public static void Remove(IEnumerable<string> files)
    {
        foreach (var file in files)
        {
            File.Delete(file);
            var folder = System.IO.Path.GetDirectoryName(file)!;
            if (folder.EndsWith(".d", StringComparison.Ordinal) && !Directory.EnumerateFileSystemEntries(folder).Any())
                Directory.Delete(folder);
        }
    }

    /// <summary>The path of the file in which cpctl writes the named systemd unit.</summary>
    public static string FileOf(NodePaths paths, string unit) => paths.At(Folder + unit);

    /// <summary>
    /// True when the machine has a kubelet.service that cpctl did not write. An empty file does not count: a power cut can leave one, and
    /// systemd treats it as a masked unit.
    /// </summary>
    public static bool HasKubelet(NodePaths paths) =>
        Folders
            .Select(folder => new FileInfo(paths.At(folder + Kubelet)))
            .Any(file => file is { Exists: true, Length: > 0 } && !IsOurs(file.FullName));

    internal static bool IsOurs(string file) =>
        File.Exists(file) && File.ReadLines(file).FirstOrDefault()?.StartsWith(Mark, StringComparison.Ordinal) == true;

    /// <summary>
    /// The text of the drop-in for kubelet.service. It starts the binary in $CPCTL_KUBELET, a kubelet extracted from an image. If that
    /// variable is unset or the binary is gone, it starts the kubelet that is installed on the machine.
    /// </summary>
    private static string DropIn(NodePaths paths, string kubelet) =>
        $"""
            {Mark} The kubelet runs with the configuration and arguments that cpctl's agent maintains.
            [Unit]
            After=containerd.service
            ConditionPathExists={paths.OnNode(paths.KubeletConfigFile)}
            StartLimitIntervalSec=0

            [Service]
            EnvironmentFile={paths.OnNode(paths.KubeletEnvironmentFile)}
            {KubeletPreStartHook.DropInLine(paths)}
            {ExecStart(kubelet)}
            SyslogIdentifier=kubelet
            Restart=always
            RestartSec=1

            [Install]
            WantedBy=multi-user.target

            """;

    private static string ExecStart(string kubelet) =>
        $"""
            ExecStart=
            ExecStart=/bin/sh -c 'test -x "$$CPCTL_KUBELET" || CPCTL_KUBELET={kubelet}; exec "$$CPCTL_KUBELET" "$$@"' kubelet $CPCTL_KUBELET_ARGS
            """;

    private static bool IsOverridden(NodePaths paths) =>
        SystemdService
            .DropIns(paths, Kubelet)
            .Where(file => string.CompareOrdinal($"{Kubelet}.d/{System.IO.Path.GetFileName(file)}", KubeletDropIn) > 0 && !IsOurs(file))
            .SelectMany(SystemdService.Lines)
            .Any(line => line.Split('=')[0].TrimEnd() == "ExecStart");

    private static string Path(NodePaths paths) =>
        $"""
            {Mark}
            [Unit]
            Description=Restart the kubelet on request of cpctl's agent

            [Path]
            PathExists={paths.OnNode(paths.KubeletRestartFile)}

            [Install]
            WantedBy=multi-user.target

            """;

    private static string TrialWatch(NodePaths paths) =>
        $"""
            {Mark}
            [Unit]
            Description=Watch a new kubelet configuration until it is proved

            [Path]
            PathExists={paths.OnNode(paths.KubeletTrialFile)}

            [Install]
            WantedBy=multi-user.target

            """;

    private static string Trial(NodePaths paths) =>
        $"""
            {Mark}
            [Unit]
            Description=Restore the previous kubelet configuration if the new one is not proved in time
            StartLimitIntervalSec=0

            [Service]
            ExecStart=/bin/sh {paths.OnNode(paths.KubeletGuardFile)} watch

            """;

    /// <summary>
    /// The text of the service that restarts the kubelet for the agent. It deletes the request file first, so that a request made meanwhile
    /// causes another restart. The start limit is off, because a path unit fails permanently when its service hits that limit.
    /// </summary>
    private static string Restart(NodePaths paths, string systemctl) =>
        $"""
            {Mark}
            [Unit]
            Description=Restart the kubelet for cpctl's agent
            StartLimitIntervalSec=0

            [Service]
            Type=oneshot
            ExecStart=/bin/rm -f {paths.OnNode(paths.KubeletRestartFile)}
            ExecStart={systemctl} restart kubelet.service

            """;
}
