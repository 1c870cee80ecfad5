using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>systemd during one boot, with the units that cpctl writes. It knows them by name, and does not read their files.</summary>
internal sealed class Units(Machine machine)
{
    private const string Containerd = "containerd.service";
    private const string Wants = "multi-user.target.wants";

    private readonly NodePaths _paths = machine.Paths;
    private readonly HashSet<string> _active = new(StringComparer.Ordinal) { Containerd };
    private readonly Dictionary<string, SimulatedProcess> _processes = new(StringComparer.Ordinal);
    private int _kubeletStarts;

    private bool IsStopping => _processes.ContainsKey(HostSystemdUnits.Shutdown);

    public async Task<int> RunAsync(SimulatedProcess systemd)
    {
        if (new DirectoryInfo(KubeletUnits.FileOf(_paths, Wants)) is { Exists: true } enabled)
            Systemctl(["start", .. enabled.GetFileSystemInfos().Select(link => link.Name).Order(StringComparer.Ordinal)]);
        for (var second = 0; systemd.IsAlive; second++)
        {
            if (!IsStopping)
                Supervise(second);
            await machine.World.DelayAsync(1, systemd.Gone);
        }

        return 0;
    }

    public (int ExitCode, string Output) Systemctl(IReadOnlyList<string> arguments)
    {
        var (verb, isNow) = (arguments[0], arguments.Contains("--now", StringComparer.Ordinal));
        var units = arguments.Skip(1).Where(word => word[0] != '-').ToList();
        switch (verb)
        {
            case "enable" or "disable" or "start" or "stop" or "restart":
                units.ForEach(unit => Change(verb, unit, isNow));
                return (0, "");
            case "daemon-reload" or "reset-failed":
                return (0, "");
            case "is-active":
                return (units.Exists(_active.Contains) ? 0 : 3, string.Concat(units.Select(unit => $"{State(unit)}\n")));
            case "show" when !arguments.Contains("--value", StringComparer.Ordinal):
                return (0, $"LoadState=loaded\nActiveState={State(units[0])}\nNRestarts={Math.Max(0, _kubeletStarts - 1)}\n");
            case "reboot":
                Start(HostSystemdUnits.Shutdown, RebootAsync);
                return (0, "");
            default:
                machine.World.Violate("not modelled", $"systemctl {string.Join(' ', arguments)} on {machine}");
                return (1, "");
        }

        string State(string unit) => _active.Contains(unit) ? "active" : "inactive";
    }

    private void Change(string verb, string unit, bool isNow)
    {
        var link = new FileInfo(KubeletUnits.FileOf(_paths, $"{Wants}/{unit}"));
        if (verb is "enable" or "disable")
        {
            link.Directory!.Create();
            link.Delete();
            if (verb == "enable")
                link.CreateAsSymbolicLink($"../{unit}");
        }

        if (verb is "stop" or "restart" || (verb == "disable" && isNow))
        {
            _active.Remove(unit);
            _processes.GetValueOrDefault(unit)?.Kill();
            _kubeletStarts = unit == KubeletUnits.Kubelet ? 0 : _kubeletStarts;
        }

        if (verb is "start" or "restart" || (verb == "enable" && isNow))
        {
            _active.Add(unit);
            if (unit == HostSystemdUnits.Shutdown)
                HostSystem.Write(_paths.MachineUnitsMarker, "");
        }
    }

    private void Start(string unit, Func<SimulatedProcess, Task<int>> run, string? name = null)
    {
        if (_processes.GetValueOrDefault(unit) is not { IsAlive: true })
            _processes[unit] = machine.Start(name ?? unit, run);
    }

    /// <summary>Does the work of the path units, of the guard script's watch, and of Restart=.</summary>
    private void Supervise(int second)
    {
        if (second % 5 == 0 && _active.Contains(KubeletUnits.TrialPath) && File.Exists(_paths.KubeletTrialFile) && IsOverdue())
        {
            File.Move(_paths.KubeletTrialFile, _paths.KubeletPutBackFile, overwrite: true);
            HostSystem.Write(_paths.KubeletRestartFile, "");
        }

        if (_active.Contains(KubeletUnits.RestartPath) && File.Exists(_paths.KubeletRestartFile))
        {
            File.Delete(_paths.KubeletRestartFile);
            Change("restart", KubeletUnits.Kubelet, isNow: false);
        }

        if (_active.Contains(KubeletUnits.Kubelet))
            Start(KubeletUnits.Kubelet, StartKubeletAsync, "kubelet");
        if (second % 20 == 0 && _active.Contains(HostSystemdUnits.Repair))
            Start(HostSystemdUnits.Repair, HostPrograms.RepairAsync);
        if (second % 2 == 0 && _active.Contains(HostSystemdUnits.RequestPath) && File.Exists(_paths.MachineRequestFile))
            Start(HostSystemdUnits.Service, HostPrograms.ServeAsync);

        bool IsOverdue() =>
            !long.TryParse(File.ReadAllText(_paths.KubeletTrialFile).Split(' ')[0], out var overdue)
            || (machine.World.Clock.Elapsed - machine.BootedAt).TotalSeconds >= overdue;
    }

    /// <summary>Checks the unit's condition, does what the guard script does before a start, and runs the kubelet.</summary>
    private async Task<int> StartKubeletAsync(SimulatedProcess process)
    {
        if (!File.Exists(_paths.KubeletConfigFile))
        {
            _active.Remove(KubeletUnits.Kubelet);
            return 0;
        }

        _kubeletStarts++;
        if (Directory.Exists(_paths.KubeletProvedDirectory) && !File.Exists(_paths.KubeletTrialFile))
        {
            foreach (var file in Directory.GetFiles(_paths.KubeletProvedDirectory))
                File.Copy(file, Path.Combine(_paths.KubeletDirectory, Path.GetFileName(file)), overwrite: true);
        }

        var version = File.ReadAllText(_paths.At(HostSystem.KubeletProgram)).Trim();
        HostSystem.Write(_paths.KubeletStartedFile, $"{HostSystem.KubeletProgram}\n{version}\n");
        Start(HostSystemdUnits.Repair, HostPrograms.RepairAsync);
        await _processes[HostSystemdUnits.Repair].Ended;
        process.Stopping.ThrowIfCancellationRequested();

        var variables = SystemdService.Assignments(SystemdService.Lines(_paths.KubeletEnvironmentFile));
        string[] arguments = [HostSystem.KubeletProgram, .. SystemdService.Words(variables["CPCTL_KUBELET_ARGS"])];
        var image = $"kubelet:{version.Split(' ')[^1]}";
        return await Kubelet.RunAsync(process, new Container("kubelet", image, arguments, variables, _paths.At));
    }

    /// <summary>Stops the units in systemd's order: the kubelet, then the hand-over of the node's work, then the containers.</summary>
    private async Task<int> RebootAsync(SimulatedProcess process)
    {
        var boots = machine.Boots;
        foreach (var unit in new[] { HostSystemdUnits.Service, HostSystemdUnits.Repair, KubeletUnits.Kubelet })
            _processes.GetValueOrDefault(unit)?.Kill();
        if (_active.Contains(HostSystemdUnits.Shutdown))
            await machine.Start("cpctl-hand-over", HostPrograms.HandOverAsync).Ended;
        process.Gone.ThrowIfCancellationRequested();
        await Task.WhenAll(machine.Part<Runtime>().Running.ToList().Select(running => Runtime.StopAsync(running.Process, 10)));
        process.Gone.ThrowIfCancellationRequested();
        machine.PowerOff();
        await machine.World.DelayAsync(20, CancellationToken.None);
        if (machine.Boots == boots)
            machine.PowerOn();
        return 0;
    }
}
