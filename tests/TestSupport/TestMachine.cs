using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.TestSupport;

/// <summary>The machine service on real files below a temporary root. systemd, apt and the other programs are simulated.</summary>
internal sealed class TestMachine : IDisposable
{
    public static readonly TimeSpan VerifyTimeout = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _root = TemporaryFolder.CreateInMemory();
    private readonly SortedSet<string> _active = new(StringComparer.Ordinal) { Systemd.Kubelet, Systemd.Containerd };
    private readonly SortedSet<string> _enabled = new(StringComparer.Ordinal);
    private MachineService _service;
    private bool _goesDown;
    private string? _containerd;

    public TestMachine()
    {
        Paths = new NodePaths(_root.FullName);
        Write("/etc/motd", "own");
        Write("/etc/real-resolv.conf", "nameserver own");
        File.CreateSymbolicLink(Paths.At("/etc/resolv.conf"), "real-resolv.conf");
        Write(ContainerdConfig.Path, "# own\nversion = 2\n");
        Write("/proc/sys/vm/max_map_count", "65530\n");
        Write("/usr/bin/apt-get", "");
        _service = Start();
    }

    public NodePaths Paths { get; }

    public FakeTimeProvider Time { get; } = new();

    public MachineServiceRequest Request { get; set; } = new() { VerifyTimeout = VerifyTimeout };

    public MachineServiceReport Report => _service.Report;

    public MachineStatus Status => Report.Status;

    /// <summary>Every line of the service's log.</summary>
    public List<string> Log { get; } = [];

    public List<string> Restarts { get; } = [];

    public int Reboots { get; private set; }

    public Action? AtBoot { get; set; }

    /// <summary>A unit that does not start while this is true.</summary>
    public Func<string, bool> Fails { get; set; } = _ => false;

    /// <summary>Runs a program in place of the simulation, unless its result is null.</summary>
    public Func<string[], Task<ProgramRunResult?>> RunsInstead { get; set; } = _ => Task.FromResult<ProgramRunResult?>(null);

    /// <summary>How many programs have run.</summary>
    public int Programs { get; private set; }

    /// <summary>The service is killed when this program has run (1 is the first), and systemd starts it again.</summary>
    public int? KillAfter { get; set; }

    public (string Version, bool IsHeld) Kubelet { get; private set; } = ("1.20.1-1.1", false);

    /// <summary>All that a configuration can change.</summary>
    public string Everything =>
        string.Join('\n', Files("/etc").Concat(Files("/proc")).Concat(_active).Append("enabled:").Concat(_enabled).Append($"{Kubelet}"));

    public string? Read(string path) => File.Exists(Paths.At(path)) ? File.ReadAllText(Paths.At(path)) : null;

    public void Write(string path, string text) => AtomicFile.Write(Paths.At(path), text, FileModes.Public);

    /// <summary>Gives containerd's unit a process.</summary>
    public void RunContainerd(string release, string arguments)
    {
        _containerd = release;
        Write("/proc/77/cmdline", $"/usr/bin/containerd {arguments}".Replace(' ', '\0'));
    }

    public bool Runs(string unit) => _active.Contains(unit);

    /// <returns>The phase in which the service waits then.</returns>
    public Task<string> GiveAsync(MachineConfiguration configuration) => AskAsync(Request with { Configuration = configuration });

    /// <inheritdoc cref="GiveAsync"/>
    public Task<string> ConfirmAsync() => AskAsync(Request with { Confirmed = Report.Trial });

    /// <inheritdoc cref="GiveAsync"/>
    public Task<string> WaitAsync(TimeSpan time)
    {
        Time.Advance(time);
        return AskAsync(Request);
    }

    /// <inheritdoc cref="GiveAsync"/>
    public async Task<string> AskAsync(MachineServiceRequest request)
    {
        Request = request;
        Time.Advance(TimeSpan.FromSeconds(1));
        for (var steps = 0; await StepAsync(); steps++)
            Assert.True(steps < 30, $"the service comes to no rest:\n{string.Join('\n', Log)}");
        return Status.Phase;
    }

    /// <summary>Does what <c>cpctl reset</c> does to the machine's configuration.</summary>
    public Task<string?> ReleaseAsync() =>
        MachineConfigReverter.RunAsync(Paths, new HostCommandRunner(RunAsync), Log.Add, TestContext.Current.CancellationToken);

    public void SaveReport() => _service.SaveReport();

    public void Boot()
    {
        _goesDown = false;
        Reboots++;
        Directory.Delete(Paths.RunDirectory, recursive: true);
        File.Delete(Paths.At("/run/reboot-required"));
        AtBoot?.Invoke();
        _service = Start();
    }

    public void Dispose() => _root.Delete(recursive: true);

    private MachineService Start() => new(Paths, new HostCommandRunner(RunAsync), Log.Add, Time);

    private async Task<bool> StepAsync()
    {
        var goesOn = true;
        try
        {
            goesOn = await _service.StepAsync(Request, TestContext.Current.CancellationToken);
        }
        catch (OperationCanceledException) when (Programs == KillAfter)
        {
            _service = Start();
        }

        if (!_goesDown)
            return goesOn;

        Boot();
        return true;
    }

    private IEnumerable<string> Files(string directory) =>
        new DirectoryInfo(Paths.At(directory))
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file => !file.FullName.StartsWith(Paths.KubernetesDirectory, StringComparison.Ordinal))
            .Select(file => $"{Paths.OnNode(file.FullName)} {file.LinkTarget ?? $"{file.UnixFileMode} {File.ReadAllText(file.FullName)}"}")
            .Order(StringComparer.Ordinal);

    private async Task<ProgramRunResult> RunAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        // After the variable, timeout(1), its option and its limit.
        string[] command = [.. arguments.Skip(4)];
        if (await RunsInstead(command) is { } run)
            return run;

        var output = Run(command);
        return ++Programs == KillAfter ? throw new OperationCanceledException()
            : output is null ? new ProgramRunResult(1, "", "it failed")
            : new ProgramRunResult(0, output, "");
    }

    /// <returns>Null when it fails.</returns>
    private string? Run(string[] command)
    {
        switch (command)
        {
            case ["stat", ..]:
                return "root:root root:0 0:root 0:0";
            case ["cp", .., var source, var target]:
                File.Delete(target);
                if (new FileInfo(source).LinkTarget is { } link)
                    File.CreateSymbolicLink(target, link);
                else
                    File.Copy(source, target);
                return "";
            case ["systemctl", "reboot"]:
                _goesDown = true;
                return "";
            case ["systemctl", "show", "--property=MainPID", ..]:
                return _containerd is null ? "0\n" : "77\n";
            case ["/usr/bin/containerd", "--version"]:
                return $"containerd github.com/containerd/containerd {_containerd} revision\n";
            case ["systemctl", var verb, .., var unit]:
                return Systemctl(verb, unit);
            case ["dpkg-query", _, var format, _]:
                return format.Contains("Want", StringComparison.Ordinal) ? Want() : $"installed {Kubelet.Version}";
            case ["apt-cache", ..]:
                return "kubelet | 1.20.20-1.1 | source\nkubelet | 1.20.2-1.1 | source\nkubelet | 1.20.1-1.1 | source\n";
            case ["apt-get", "install", .., var package]:
                Kubelet = (package["kubelet=".Length..], false);
                return "";
            case ["apt-mark", var mark, _]:
                Kubelet = (Kubelet.Version, mark == "hold");
                return "";
            default:
                return "";
        }

        string Want() => Kubelet.IsHeld ? "hold" : "install";
    }

    private string? Systemctl(string verb, string unit)
    {
        var exists = unit is Systemd.Kubelet or Systemd.Containerd || Read($"{DesiredFileListBuilder.UnitsDirectory}/{unit}") is not null;
        switch (verb)
        {
            case "show":
                var enablement = _enabled.Contains(unit) ? "enabled" : "disabled";
                return $"LoadState={(exists ? "loaded" : "not-found")}\nActiveState={(Runs(unit) ? "active" : "inactive")}\nUnitFileState={enablement}";
            case "restart" when !exists || Fails(unit):
                _active.Remove(unit);
                return null;
            case "restart":
                Restarts.Add(unit);
                _active.Add(unit);
                break;
            case "stop":
                _active.Remove(unit);
                break;
            case "enable":
                _enabled.Add(unit);
                break;
            case "disable":
                _enabled.Remove(unit);
                break;
        }

        return "";
    }
}
