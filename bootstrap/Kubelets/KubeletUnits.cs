using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Kubelets;

/// <summary>
/// What systemd is told of the kubelet: a drop-in that points its unit at cpctl's files (and the unit itself, for a kubelet that came as a
/// bare program), a path unit that restarts it when the agent, which runs in a container and cannot speak to systemd, asks for it with a
/// file, and one that watches over a new configuration.
/// </summary>
internal static class KubeletUnits
{
    public const string Kubelet = "kubelet.service";
    public const string RestartPath = "cpctl-kubelet-restart.path";
    public const string TrialPath = "cpctl-kubelet-trial.path";

    private const string RestartService = "cpctl-kubelet-restart.service";
    private const string TrialService = "cpctl-kubelet-trial.service";
    private const string KubeletDropIn = Kubelet + ".d/20-cpctl.conf";

    private const string Folder = "etc/systemd/system/";

    /// <summary>Begins every file that cpctl writes for systemd.</summary>
    public const string Mark = "# Written by cpctl.";

    /// <summary>Where packages and administrators put units (systemd.unit(5)).</summary>
    private static readonly string[] Folders =
    [
        Folder,
        "run/systemd/system/",
        "usr/local/lib/systemd/system/",
        "usr/lib/systemd/system/",
        "lib/systemd/system/",
    ];

    /// <summary>The drop-in says how it runs.</summary>
    private const string Service = $"""
        {Mark}
        [Unit]
        Description=kubelet: the Kubernetes node agent
        Wants=network-online.target
        After=network-online.target

        """;

    /// <param name="paths">Where the kubelet's files are.</param>
    /// <param name="kubelet">The program.</param>
    /// <param name="systemctl">The program.</param>
    /// <returns>File (a path on this machine) and text.</returns>
    public static IReadOnlyList<(string File, string Text)> All(NodePaths paths, string kubelet, string systemctl) =>
        [
            .. HasKubelet(paths) ? [] : new[] { (FileOf(paths, Kubelet), Service) },
            (FileOf(paths, KubeletDropIn), DropIn(paths, kubelet)),
            (FileOf(paths, RestartPath), Path(paths)),
            (FileOf(paths, RestartService), Restart(paths, systemctl)),
            (FileOf(paths, TrialPath), TrialWatch(paths)),
            (FileOf(paths, TrialService), Trial(paths)),
            .. MachineUnits.All(paths).Select(unit => (FileOf(paths, unit.Unit), unit.Text)),
        ];

    /// <summary>Those of cpctl's files that are there, whenever they were written.</summary>
    public static IReadOnlyList<string> Present(NodePaths paths) =>
        [
            .. new[] { Kubelet, KubeletDropIn, RestartPath, RestartService, TrialPath, TrialService }
                .Concat(MachineUnits.All(paths).Select(unit => unit.Unit))
                .Select(unit => FileOf(paths, unit))
                .Where(IsOurs),
        ];

    /// <summary>Removes files of <see cref="Present"/>, and the drop-in's folder when nobody else has something in it.</summary>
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

    /// <summary>Where cpctl writes a unit.</summary>
    public static string FileOf(NodePaths paths, string unit) => paths.At(Folder + unit);

    /// <summary>
    /// True when the kubelet came with a unit of its own. An empty one is what a power cut left of any: systemd takes it for a masked unit.
    /// </summary>
    public static bool HasKubelet(NodePaths paths) =>
        Folders
            .Select(folder => new FileInfo(paths.At(folder + Kubelet)))
            .Any(file => file is { Exists: true, Length: > 0 } && !IsOurs(file.FullName));

    private static bool IsOurs(string file) =>
        File.Exists(file) && File.ReadLines(file).FirstOrDefault()?.StartsWith(Mark, StringComparison.Ordinal) == true;

    /// <summary>CPCTL_KUBELET names a kubelet from an image. Where it is absent or gone, the machine's own starts.</summary>
    private static string DropIn(NodePaths paths, string kubelet) =>
        $"""
            {Mark} The kubelet runs with the configuration and arguments that cpctl's agent maintains.
            [Unit]
            After=containerd.service
            ConditionPathExists={paths.OnNode(paths.KubeletConfigFile)}
            StartLimitIntervalSec=0

            [Service]
            EnvironmentFile={paths.OnNode(paths.KubeletEnvironmentFile)}
            ExecStartPre=-/bin/sh {paths.OnNode(paths.KubeletGuardFile)} before-start
            ExecStart=
            ExecStart=/bin/sh -c 'test -x "$$CPCTL_KUBELET" || CPCTL_KUBELET={kubelet}; exec "$$CPCTL_KUBELET" "$$@"' kubelet $CPCTL_KUBELET_ARGS
            SyslogIdentifier=kubelet
            Restart=always
            RestartSec=1

            [Install]
            WantedBy=multi-user.target

            """;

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
    /// The file goes first: asked again meanwhile, the kubelet restarts again. However often that is: a path unit whose service was started
    /// too often gives up for good.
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
