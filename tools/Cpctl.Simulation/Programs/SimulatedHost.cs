using System.Net;
using System.Net.Sockets;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Links;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Programs;

/// <summary>The machine, as a command that runs as root sees it.</summary>
internal sealed class SimulatedHost(SimulatedProcess process) : IHost
{
    private const int KubeletId = 100;

    private readonly Machine _machine = process.Machine;

    public IReadOnlyDictionary<string, string>? Variables { get; init; }

    public bool IsRoot => true;

    public string HostName => _machine.Name;

    public bool HasSystemd => true;

    public bool HasSwap => false;

    public IReadOnlySet<string> CgroupControllers => new HashSet<string>(StringComparer.Ordinal) { "cpu", "cpuset", "memory", "pids" };

    public IPAddress? PrimaryAddress => _machine.Address;

    public IReadOnlyList<IPAddress> Addresses => new SimulatedPlatform(process).Addresses();

    public IReadOnlyList<NetworkLink> Links => [SimulatedAgentHost.LinkOf(_machine)];

    public IPAddress? DualStackAddress(IPAddress first) => null;

    public IReadOnlyList<ListeningPort> ListeningPorts() =>
        [
            .. from port in _machine.Ports
            where port.Key > SimulatedNetwork.AgentSocketPort
            orderby port.Key
            let owner = port.Value.Process.Name
            select new ListeningPort(port.Key, $"{owner} (pid {(owner == "kubelet" ? KubeletId : 1)})"),
        ];

    public string? FindProgram(string name) =>
        name is "nft" or "systemctl" || File.Exists(_machine.Paths.At($"usr/bin/{name}")) ? $"/usr/bin/{name}" : null;

    /// <summary>Finds only the kubelet. It seems to have the arguments that its unit has now.</summary>
    public IReadOnlyList<RunningProcess> FindProcesses(string name)
    {
        if (name != "kubelet" || !_machine.Processes.Exists(other => other.Name == name))
            return [];

        var file = _machine.Paths.KubeletEnvironmentFile;
        var flags = File.Exists(file) ? File.ReadAllText(file).Split("CPCTL_KUBELET_ARGS=\"")[^1].Split('"')[0] : "";
        return [new RunningProcess(KubeletId, ["/usr/bin/kubelet", .. flags.Split(' ')], KubeletUnits.Kubelet)];
    }

    public long FreeBytes(string path) => new SimulatedPlatform(process).FreeBytes(path);

    public TimeSpan MeasureFsync(string directory) => TimeSpan.FromMilliseconds(1);

    public string? Variable(string name) => Variables?.GetValueOrDefault(name);

    public async Task<TcpConnectResult> ReachAsync(string host, int port, CancellationToken cancellationToken)
    {
        var route = Route.Find(_machine, host, port, out var error);
        await process.World.DelayAsync(route is null && error == SocketError.TimedOut ? 3 : 0.002, cancellationToken);
        return route is not null ? TcpConnectResult.Answers
            : error == SocketError.ConnectionRefused ? TcpConnectResult.Refuses
            : error == SocketError.HostNotFound ? TcpConnectResult.UnknownName
            : TcpConnectResult.Silent;
    }

    public async Task<string?> FirstLineAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        (await OutputAsync(program, arguments, cancellationToken))?.Split('\n', 2)[0].Trim();

    public async Task<string?> OutputAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        await RunAsync(program, arguments, cancellationToken) is { ExitCode: 0 } run ? run.Output : null;

    public async Task<string?> ErrorAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        await RunAsync(program, arguments, cancellationToken) is { ExitCode: not 0 } run ? $"exit code {run.ExitCode}" : null;

    public Task<ProgramRunResult> RunAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var (exitCode, output) = (Path.GetFileName(program), arguments) switch
        {
            _ when !process.IsAlive => (SimulatedProcess.KilledExitCode, ""),
            ("systemctl", _) => _machine.Systemctl(arguments),
            ("kubelet", ["--version"]) => (0, File.ReadAllText(_machine.Paths.At(program))),
            ("nft", ["--check", _]) or ("journalctl", _) => (0, ""),
            _ => NotModelled(),
        };
        return Task.FromResult(new ProgramRunResult(exitCode, output, exitCode == 0 ? "" : output));

        (int, string) NotModelled()
        {
            process.World.Violate("not modelled", $"{process} runs {program} {string.Join(' ', arguments)}");
            return (1, "");
        }
    }
}
