using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Members;

/// <summary>
/// Direct access to the etcd members for commands on a control-plane node. Uses the node's credentials and needs no API server.
/// </summary>
public sealed class NodeEtcdAccess : IDisposable
{
    private readonly Func<CancellationToken, Task<ClusterView>> _observe;

    private NodeEtcdAccess(EtcdClientPool pool, Func<CancellationToken, Task<ClusterView>> observe) => (Pool, _observe) = (pool, observe);

    public EtcdClientPool Pool { get; }

    /// <exception cref="CpctlException">Exit code 2: this machine is not a control-plane node, or the user is not root.</exception>
    public static NodeEtcdAccess Open(NodeServices services)
    {
        var files = EtcdCredentialFiles.Agent(services.Paths);
        if (
            !services.Host.IsRoot
            || NodeIdentity.TryLoad(services.Paths) is not { Role: NodeRole.ControlPlane } identity
            || !File.Exists(files.Key)
        )
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "this command can't reach etcd from here",
                services.Host.IsRoot ? $"this machine is not a control-plane node: {files.Key} is missing" : "not running as root",
                "Run the command as root on a control-plane node. `cpctl status` shows the members from anywhere."
            );
        }

        var pool = new EtcdClientPool(files);
        return new NodeEtcdAccess(pool, new EtcdMemberFinder(services.Paths, identity, pool, services.Time).ObserveAsync);
    }

    /// <summary>Connects to the etcd of a cluster that cpctl does not manage.</summary>
    /// <exception cref="CpctlException">Exit code 3: a file is missing.</exception>
    public static NodeEtcdAccess Open(EtcdCredentialFiles files, IReadOnlyList<string> endpoints)
    {
        var usesTls = endpoints.Any(url => url.StartsWith("https:", StringComparison.Ordinal));
        if (usesTls && Array.Find([files.Authority, files.Certificate, files.Key], file => !File.Exists(file)) is { } missing)
        {
            const string remedy = "Put the file or the API server's manifest back; `cpctl doctor` lists what else is missing.";
            throw new CpctlException(ExitCode.Refused, "this node has no credentials for etcd", $"{missing} is missing", remedy);
        }

        var pool = new EtcdClientPool(files);
        return new NodeEtcdAccess(pool, token => new ClusterObserver(pool).ObserveAsync(endpoints, token));
    }

    /// <exception cref="CpctlException">Exit code 4: no member answers at all.</exception>
    public async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        var view = await _observe(cancellationToken);
        return view.Members.Count > 0
            ? view
            : throw new CpctlException(
                ExitCode.Unreachable,
                "no etcd member answers",
                view.Problem ?? "none could be reached",
                "`cpctl doctor` finds causes such as expired certificates. Otherwise read etcd's log: in /var/log/pods, or with "
                    + "journalctl if it is a service. On a node of cpctl, `cpctl status` shows what its agent knows."
            );
    }

    /// <exception cref="CpctlException">Exit code 3: etcd has no quorum.</exception>
    public async Task<ClusterView> ObserveQuorumAsync(CancellationToken cancellationToken)
    {
        var view = await ObserveAsync(cancellationToken);
        return view.IsLinearizable && view.Leader is not null
            ? view
            : throw new CpctlException(
                ExitCode.Refused,
                "etcd has no quorum",
                view.Problem ?? "there is no leader at the moment",
                "Start the other control-plane nodes first; `cpctl etcd members` lists them."
            );
    }

    public void Dispose() => Pool.Dispose();
}
