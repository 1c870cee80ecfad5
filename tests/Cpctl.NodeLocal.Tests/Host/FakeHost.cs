using System.Net;
using System.Net.NetworkInformation;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Links;

namespace Cpctl.NodeLocal.Tests.Host;

/// <summary>A fake host machine that passes every check unless a test changes it.</summary>
internal sealed class FakeHost : IHost
{
    public bool IsRoot { get; set; } = true;

    public string HostName { get; set; } = "cp1";

    public bool HasSystemd { get; set; }

    public bool HasSwap { get; set; }

    public IReadOnlySet<string> CgroupControllers { get; set; } = new HashSet<string> { "cpu", "cpuset", "memory", "pids" };

    public IPAddress? PrimaryAddress { get; set; } = IPAddress.Parse("10.0.0.1");

    public IReadOnlyList<IPAddress> Addresses { get; set; } = [IPAddress.Loopback, IPAddress.Parse("10.0.0.1")];

    public IReadOnlyList<NetworkLink> Links { get; set; } =
    [new("eth0", 2, PhysicalAddress.Parse("02-00-00-00-00-01"), [(IPAddress.Parse("10.0.0.1"), 24)])];

    public List<ListeningPort> Listening { get; } = [];

    public HashSet<string> Programs { get; } = ["kubelet", "nft"];

    /// <summary>Where <see cref="Programs"/> are.</summary>
    public string ProgramFolder { get; set; } = "/usr/bin";

    public List<RunningProcess> Processes { get; } = [];

    public long Free { get; set; } = 100L << 30;

    public TimeSpan Fsync { get; set; } = TimeSpan.FromMilliseconds(1);

    public string? KubeletAnswer { get; set; } = "Kubernetes v1.20.2";

    public IPAddress? DualStackAddress(IPAddress first) =>
        Addresses.FirstOrDefault(address => address.AddressFamily != first.AddressFamily && !IPAddress.IsLoopback(address));

    public IReadOnlyList<ListeningPort> ListeningPorts() => Listening;

    public string? FindProgram(string name) => Programs.Contains(name) ? Path.Combine(ProgramFolder, name) : null;

    public IReadOnlyList<RunningProcess> FindProcesses(string name) =>
        [.. Processes.Where(process => Path.GetFileName(process.Arguments[0]) == name)];

    public long FreeBytes(string path) => Free;

    public TimeSpan MeasureFsync(string directory) => Fsync;

    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The result of connecting to each "host:port". All other addresses answer.</summary>
    public Dictionary<string, TcpConnectResult> Reachable { get; } = [];

    /// <summary>What a program other than the kubelet answers to its first argument.</summary>
    public Dictionary<string, string> Answers { get; } = [];

    public string? Variable(string name) => Variables.GetValueOrDefault(name);

    public Task<TcpConnectResult> ReachAsync(string host, int port, CancellationToken cancellationToken) =>
        Task.FromResult(Reachable.GetValueOrDefault($"{host}:{port}"));

    public Task<string?> FirstLineAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        Task.FromResult(Path.GetFileName(program) == "kubelet" ? KubeletAnswer : Answers.GetValueOrDefault(arguments[0]));

    public Task<string?> OutputAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        FirstLineAsync(program, arguments, cancellationToken);

    /// <summary>Why a program fails, by its name; all others succeed.</summary>
    public Dictionary<string, string> Errors { get; } = [];

    public Task<string?> ErrorAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        Task.FromResult(Errors.GetValueOrDefault(Path.GetFileName(program)));
}
