using System.CommandLine;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Handover;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Runner;
using Cpctl.Workstation.Ssh;
using Word = System.CommandLine.Parsing.Token;

namespace Cpctl.Cli.Remote;

/// <summary>Turns a command line into a <see cref="RemoteCommand"/>, and runs it on a node.</summary>
/// <param name="consumed">The names of the options that selected the cluster and the node, which are not forwarded.</param>
internal sealed class CommandForwarder(CliServices services, ParseResult parsed, Placement placement, IReadOnlyList<string?> consumed)
{
    private const string Identity = "--identity";

    /// <summary>
    /// Whether the API is known to be down. The command then goes over ssh, and the kubeconfig only serves to check that the hosts belong
    /// to the intended cluster.
    /// </summary>
    public bool IsApiDown { get; init; }

    /// <summary>Arguments that the node gets in addition to the user's.</summary>
    public IReadOnlyList<string> Added { get; init; } = [];

    private ParsedCommandLine Line => new(parsed);

    private string? At => Line.Value("--at") ?? Line.Value("--until");

    private bool ReadsBackup =>
        parsed.CommandResult.Command.Options.Any(option => option.Name == Identity)
        && !Line.HasFlag("--abort")
        && (placement.WithInput is null || Line.Value(placement.Inputs[0]) is not null);

    private bool Undeletes => CommandNameFormatter.Of(parsed.CommandResult.Command) == "undelete";

    private bool ListsDeletions => Undeletes && Line.Value("name") is null && Line.Value("kind")?.Split('/') is not [_, _];

    /// <summary>The reason why the user must name a node with --node; null if any control-plane node gives the same result.</summary>
    private string? WhyNodeMatters =>
        Line.HasFlag("--abort") ? "only the node that began the work can abort it"
        : placement.Place is CommandLocation.NamedNode or CommandLocation.NewHost
        || (placement.Place == CommandLocation.HereOrNode && !ReadsBackup)
            ? $"it {placement.Reason}"
        : null;

    /// <param name="cluster">The kubeconfig for reaching the node through the API; null to use only ssh.</param>
    /// <param name="file">The cluster file; null to use only the API.</param>
    public async Task<int> RunAsync(string? node, ClusterTarget? cluster, string? file, SshOptions ssh, CancellationToken cancellationToken)
    {
        if (node is null && WhyNodeMatters is { } why)
            throw new CpctlException(ExitCode.BadInput, "the command needs a node", why, "Name it with --node.");
        if (cluster is null && file is null)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{node} can't be reached",
                "only ssh reaches a machine that is no node yet",
                "List it as a control-plane host in the cluster's file, and give --cluster-file."
            );
        }

        var (console, transports) = (services.Console, new List<INodeTransport>());
        var hosts = file is null ? null : await HostsFile.ReadAsync(file, cancellationToken);
        services.TargetClusterLine.Require();
        var access = cluster is null ? null : ClusterConnection.AccessOf(services, cluster);
        using var api = access is null || IsApiDown ? null : ClusterConnection.OpenWith(services, cluster!, access);
        if (api is not null)
            transports.Add(new PodTransport(api, Line.Value("--image"), services.Time));
        if (hosts is not null)
        {
            services.TargetClusterLine.Write(file!, "cluster file");
            transports.Add(new SshTransport(hosts, ssh, services.Time) { Cluster = access });
        }

        var command = await CommandAsync(node, cluster is null ? null : services.BackupsOf(cluster), cancellationToken);
        if (placement.AvoidsEtcdLeader && api is not null)
            command = command with { Preferred = await FollowersAsync(api, cancellationToken) };
        var streams = new CommandStdStreams(
            console.In,
            console.Out,
            console.Error,
            console.InIsTerminal,
            console.OpenInput,
            console.OpenOutput
        )
        {
            OutIsTerminal = console.OutIsTerminal,
        };
        try
        {
            var code = placement.HasTunnel
                ? await new BackupTunnel(command, transports, streams, services.Time).RunAsync(cancellationToken)
                : await new RemoteCommandRunner(command, transports, streams, services.Time).RunAsync(cancellationToken);
            if (code != FileKeyRequest.NeedsOlderKeys || command.Keys is not { } keys)
                return code;

            await console.Error.WriteLineAsync("the newest changes do not have the deletion: searching older backups too");
            command = command with
            {
                IsRepeated = true,
                Keys = () => keys() with { SearchedBundles = int.MaxValue, WaitsForBackup = false },
            };
            code = await new RemoteCommandRunner(command, transports, streams, services.Time).RunAsync(cancellationToken);
            const string cause = "a bundle was skipped, and the node got no key for the one before it";
            const string remedy = "Repeat the command without --since, or name an older bundle with --from.";
            return code == FileKeyRequest.NeedsOlderKeys
                ? throw new CpctlException(ExitCode.Failed, "the search for the deletion is incomplete", cause, remedy)
                : code;
        }
        catch (CpctlException e) when (hosts is null && e.InnerException is KubernetesTransportException)
        {
            throw new CpctlException(e.Code, e.What, e.Why, PodTransport.SshRemedy, e);
        }
        catch (CpctlException e) when (hosts is null && e.InnerException is KubernetesApiException)
        {
            // Advise ssh when the API refuses the pod that would run the command: Pod Security, a webhook or RBAC may be the cause, and the
            // forwarded command may be the very one that repairs RBAC.
            throw new CpctlException(e.Code, e.What, e.Why, $"{e.Remedy}\n{PodTransport.SshRemedy}", e);
        }
    }

    /// <param name="access">The API access for asking where the cluster's backups are; null if there is no kubeconfig.</param>
    internal async Task<RemoteCommand> CommandAsync(string? node, BackupOpenDependencies? access, CancellationToken cancellationToken)
    {
        var words = Line.Without([.. consumed, Identity]);
        var (backup, failure) = ReadsBackup ? await FindBackupAsync(access, cancellationToken) : (null, null);
        return new RemoteCommand([.. words.Select(word => word.Value), .. Added])
        {
            Node = node,
            Preferred = backup?.Nodes ?? [],
            AllowsWorker =
                node is not null && (placement.Place != CommandLocation.ControlPlane || Line.HasFlag("--machine")) && !ReadsBackup,
            MakesNode = placement.Place == CommandLocation.NewHost,
            Continues = placement.Continues && !Line.HasFlag("--dry-run") && !ListsDeletions,
            Inputs = [.. placement.Inputs.SelectMany(Line.Tokens).Select(IndexOf)],
            ReadsClusterFile = placement.ReadsClusterFile,
            HasResult = placement.Output is not null,
            ReturnsKubeconfig = placement.ReturnsKubeconfig,
            Result = Line.Tokens(placement.Output) is [var output] ? IndexOf(output) : null,
            Keys = ReadsBackup && Line.Value(Identity) is not null ? () => KeysFor(backup?.Location ?? throw failure!, access) : null,
        };

        int IndexOf(Word token) => words.FindIndex(word => ReferenceEquals(word, token));
    }

    /// <summary>Lists the nodes whose etcd member is a healthy follower; empty in a kubeadm cluster, or if the request fails.</summary>
    private static async Task<IReadOnlyList<string>> FollowersAsync(KubernetesClient api, CancellationToken cancellationToken)
    {
        try
        {
            var cluster = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            return [.. (cluster?.Status?.Etcd?.Members ?? []).Where(one => one.Healthy && !one.IsLeader).Select(one => one.Name)];
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            return [];
        }
    }

    /// <summary>Asks the cluster for its default backup location, and for the nodes whose backup directory has a backup.</summary>
    /// <returns>The backup's location, or the error. The error is returned instead of thrown, because the backup is not needed if the
    /// command is already running on the node.</returns>
    private async Task<(BackupLocation? Backup, CpctlException? Failure)> FindBackupAsync(
        BackupOpenDependencies? access,
        CancellationToken cancellationToken
    )
    {
        var given = Line.Value(placement.Inputs[0]);
        var named = given is null ? null : new BackupLocation(given, []);
        if (access is null || (given is not null && (RemoteCommand.IsLocal(given) || BundleStoreOpener.IsBucket(given))))
        {
            const string why = "without a kubeconfig, the cluster can't be asked for its own";
            return (named, new CpctlException(ExitCode.BadInput, "no backup was named", why, "Specify a bundle, a directory or a bucket."));
        }

        try
        {
            var isBundle = placement.Inputs[0] == "file" && At is null;
            return (await BackupLocation.FindAsync(access, given, At, isBundle, cancellationToken), null);
        }
        catch (CpctlException e)
        {
            return (named, e);
        }
    }

    private FileKeyRequest KeysFor(string location, BackupOpenDependencies? access)
    {
        var (path, other, to) = (CommandNameFormatter.Of(parsed.CommandResult.Command), Line.Value("other"), Line.Value("--to"));
        var first = new BackupSource(location, At, [.. Line.Tokens(Identity).Select(token => token.Value)]);
        return new FileKeyRequest((other ?? to) is null ? [first] : [first, first with { Location = other ?? location, At = to }])
        {
            Resumes = path == "restore",
            ListsChanges = path == "backup log",
            Since = Line.Value("--since") ?? (ListsDeletions ? FileKeyRequest.Recent : null),
            SearchedBundles = ListsDeletions ? int.MaxValue : (Undeletes ? 1 : 0),
            WaitsForBackup = Undeletes,
            OpenBucket = access is null ? null : new OpenBucket(new BundleStoreOpener(access).OpenAsync),
        };
    }
}
