using System.Security.Cryptography;
using System.Text;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Handover;

namespace Cpctl.Workstation.Runner;

/// <summary>A command line that the workstation runs on a node.</summary>
/// <param name="Arguments">The user's arguments, without --identity and the options that select the cluster and the node.</param>
public sealed record RemoteCommand(IReadOnlyList<string> Arguments)
{
    /// <summary>The node that the user named; null to choose a control-plane node.</summary>
    public string? Node { get; init; }

    /// <summary>The nodes that have the command's backup, and are chosen before others.</summary>
    public IReadOnlyList<string> Preferred { get; init; } = [];

    /// <summary>The nodes on which the command has failed to start. They are chosen after the others.</summary>
    internal IReadOnlyList<string> Avoided { get; init; } = [];

    /// <summary>Whether the named node may be a worker.</summary>
    public bool AllowsWorker { get; init; }

    /// <summary>Whether the command turns its host into a control-plane node. The cluster file must then give the host that role.</summary>
    public bool MakesNode { get; init; }

    /// <summary>Whether the command continues when the connection is lost. Otherwise the node interrupts it.</summary>
    public bool Continues { get; init; }

    /// <summary>Whether the command has just run on the node. The rerun gets a new id, as the old systemd unit may still exist.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>The indexes of the arguments that name a file for the command to read.</summary>
    public IReadOnlyList<int> Inputs { get; init; } = [];

    /// <summary>Whether an input that is a cluster file is sent to the node as one file, with its manifests inlined.</summary>
    public bool ReadsClusterFile { get; init; }

    /// <summary>Whether the command may create a file.</summary>
    public bool HasResult { get; init; }

    /// <summary>The index of the argument that names the command's output file; null if the command chooses the name.</summary>
    public int? Result { get; init; }

    /// <summary>Whether the result file, or else standard output, is a kubeconfig. The workstation keeps only its safe fields.</summary>
    public bool ReturnsKubeconfig { get; init; }

    /// <summary>
    /// Describes the backup to decrypt with the user's recovery keys; null if the user gave none. The node gets, as --identity, keys for
    /// only that backup. This is called only when the command starts, because reattaching to a running command needs no key or location.
    /// </summary>
    public Func<FileKeyRequest>? Keys { get; init; }

    /// <summary>Whether an input file is on the workstation. The node opens buckets, and absolute paths that do not exist here.</summary>
    public static bool IsLocal(string input) => !BundleStoreOpener.IsBucket(input) && (!input.StartsWith('/') || Path.Exists(input));

    /// <summary>
    /// Returns an id for this execution. A command that survives disconnection always gets the same id, so that a retry reattaches.
    /// </summary>
    internal string NewId()
    {
        var line = Encoding.UTF8.GetBytes((IsRepeated ? "\0" : "") + string.Join('\0', Arguments));
        return Convert.ToHexStringLower(Continues ? SHA256.HashData(line) : RandomNumberGenerator.GetBytes(32))[..RemoteJobPaths.IdLength];
    }
}
