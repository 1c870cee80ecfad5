namespace Cpctl.Cli.Remote;

/// <summary>Where a command runs, and which files are transferred with it. Options and arguments are referred to by name.</summary>
/// <param name="Reason">Why the command runs there. It completes a sentence whose subject is the command.</param>
internal sealed record Placement(CommandLocation Place, string Reason)
{
    /// <summary>If set, the command runs at <see cref="Place"/> when the user passes <c>Flag</c>, else at <c>Otherwise</c>.</summary>
    public (string Flag, CommandLocation Otherwise)? OnlyWith { get; init; }

    /// <summary>Where the command runs when the user passes its optional first input file; null if that makes no difference.</summary>
    public CommandLocation? WithInput { get; init; }

    /// <summary>Whether the command continues on the node when the connection is lost.</summary>
    public bool Continues { get; init; }

    /// <summary>The options and arguments that name input files. If the command takes --identity, the first input is the backup.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    /// <summary>Whether the command's input can be a cluster file, whose Hosts object lists further files to read.</summary>
    public bool ReadsClusterFile { get; init; }

    /// <summary>The name of the option or argument that gives the path of the command's output file.</summary>
    public string? Output { get; init; }

    /// <summary>Whether the command's output file, or else its standard output, is a kubeconfig.</summary>
    public bool ReturnsKubeconfig { get; init; }

    /// <summary>Whether the command serves a backup from an API server on the node, and needs a local port forwarded to it.</summary>
    public bool HasTunnel { get; init; }

    /// <summary>Whether the command puts load on its node, and so prefers a node that does not run etcd's leader.</summary>
    public bool AvoidsEtcdLeader { get; init; }

    public bool HasHost { get; init; }

    /// <summary>Whether a command that uses the API also queries a node's agent, so that --node makes sense.</summary>
    public bool AsksAgent { get; init; }
}

internal enum CommandLocation
{
    /// <summary>The command runs on the machine where the user types it.</summary>
    Here,

    /// <summary>The command runs locally, unless the user sends it to a node.</summary>
    HereOrNode,

    /// <summary>The command runs locally while the API answers; otherwise over ssh on a control-plane host from the cluster file.</summary>
    Api,

    /// <summary>The command runs on any control-plane node.</summary>
    ControlPlane,

    /// <summary>The command runs on the node that --node names.</summary>
    NamedNode,

    /// <summary>The command runs locally, or with --node over ssh on a host that is in the cluster file but is not a node yet.</summary>
    NewHost,

    /// <summary>The command runs only as root on the machine that it acts on.</summary>
    OnlyOnNode,
}
