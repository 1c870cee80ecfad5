using System.Net;
using System.Net.Sockets;
using Cpctl.NodeLocal;
using Cpctl.Simulation.Kernel;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cpctl.Simulation.Networking;

/// <summary>The machine as one simulated process sees it: one IPv4 interface, and one disk.</summary>
internal sealed class SimulatedPlatform(SimulatedProcess process) : HostPlatform
{
    private const int NoSpace = 28;

    private Machine Machine => process.Machine;

    public override IReadOnlyList<IPAddress> Addresses() =>
        [IPAddress.Loopback, Machine.Address, .. Machine.LeasedAddresses.Keys.Where(Machine.Has)];

    public override IPAddress? AddressBeside(IPAddress first, AddressFamily family) =>
        family == AddressFamily.InterNetwork ? Machine.Address : null;

    public override IPAddress? SourceTowards(IPAddress destination) => AddressBeside(Machine.Address, destination.AddressFamily);

    public override IEnumerable<string> Mounts() => ["1 1 8:1 / / rw - ext4 /dev/sda1 rw"];

    public override long FreeBytes(string directory) => Machine.IsDiskFull ? 0 : 50_000_000_000;

    /// <summary>Decides whether a write counts. After an exception AtomicFile does not rename, and Journal cuts its line off.</summary>
    public override void Sync(FileStream file)
    {
        SyncDirectory(file.Name);
        if (Machine.IsDiskFull && !file.Name.StartsWith(process.Paths.At("run") + "/", StringComparison.Ordinal))
            throw new IOException($"No space left on device : '{file.Name}'", NoSpace);
        if (Machine.Broken.Exists(what => what[0] == '/' && file.Name.StartsWith(process.Paths.At(what) + "/", StringComparison.Ordinal)))
            throw new IOException($"Input/output error : '{file.Name}'");

        // Simulated time stands still between two writes, but the product tells a file's versions apart by their times.
        var (disk, now) = (Machine.Part<Disk>(), Machine.Now.UtcDateTime);
        var isSameMoment = disk.Written >= now && disk.Written - now < TimeSpan.FromSeconds(1);
        disk.Written = isSameMoment ? disk.Written.AddTicks(1) : now;
        File.SetLastWriteTimeUtc(file.SafeFileHandle, disk.Written);
    }

    /// <summary>Lets the process crash right after a rename or a deletion.</summary>
    public override void SyncDirectory(string directory)
    {
        FileCache.Clear();
        if (!process.MayWrite())
            throw new IOException($"{process} was killed");
    }

    public override ChannelBase Channel(Uri address, GrpcChannelOptions options) =>
        new SimulatedChannel(process, address, (SocketsHttpHandler)options.HttpHandler!);

    private sealed class Disk
    {
        public DateTime Written { get; set; }
    }
}
