using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Workstation.Files;

namespace Cpctl.Cli.Remote;

/// <summary>Adds the options that a command's <see cref="Placement"/> requires, and runs the command locally or on a node.</summary>
internal sealed class NodeTargetOptions
{
    private const string FileVariable = "CPCTL_CLUSTER_FILE";

    private readonly Option<string?> _node = new("--node") { Description = "Run the command on this node.", HelpName = "NAME" };
    private readonly Option<string?> _file = new("--cluster-file")
    {
        Description = $"The cluster's file, for its kubeconfig and its hosts. [default: ${FileVariable}]",
        HelpName = "FILE",
    };

    private readonly HostOption _host = new();
    private readonly CliServices _services;
    private readonly Placement _placement;
    private readonly CommandLineAction _local;
    private readonly KubeconfigOption _kubeconfig;
    private readonly SshOptionSet? _ssh;

    /// <summary>Whether the command itself uses --kubeconfig. If so, that option does not forward the command to a node.</summary>
    private readonly bool _usesKubeconfig;

    private NodeTargetOptions(Command command, Placement placement, CommandLineAction local, CliServices services)
    {
        (_services, _placement, _local) = (services, placement, local);
        var own = command.Options.OfType<KubeconfigOption>().FirstOrDefault();
        (_kubeconfig, _usesKubeconfig) = (own ?? CommonOptions.Kubeconfig(), own is not null);
        if (placement.AsksAgent || placement.Place is not (CommandLocation.Here or CommandLocation.Api))
            command.Options.Add(_node);
        if (own is null)
            command.Options.Add(_kubeconfig);
        command.Options.Add(_file);
        if (placement.HasHost)
            command.Options.Add(_host);
        _ssh = placement.Place == CommandLocation.Here ? null : new SshOptionSet(command);
    }

    /// <summary>The options that select the cluster and the node on which the command runs.</summary>
    private Option[] Choices => [_node, _kubeconfig, _kubeconfig.Context, _file, _host];

    /// <summary>Adds the options that select a cluster and a node to a command and its subcommands.</summary>
    public static void AddTo(Command command, CliServices services)
    {
        foreach (var subcommand in command.Subcommands)
            AddTo(subcommand, services);
        if (command.Action is not { } local || !CommandPlacementTable.All.TryGetValue(CommandNameFormatter.Of(command), out var placement))
            return;
        if (placement.Place is CommandLocation.Here or CommandLocation.OnlyOnNode && !command.Options.OfType<KubeconfigOption>().Any())
            return;
        var options = new NodeTargetOptions(command, placement, local, services);
        command.Validators.Add(options.Validate);
        command.SetAction((parsed, cancellationToken) => options.RunAsync(parsed, cancellationToken));
    }

    private void Validate(CommandResult result)
    {
        // Reject these options before a subcommand: the parser gives them to the parent command, which never reads them.
        var early = (result.Parent as CommandResult)?.Children.OfType<OptionResult>() ?? [];
        foreach (var option in early.Where(one => Choices.Any(choice => choice.Name == one.Option.Name)))
            result.AddError($"Write {option.Option.Name} after {result.Command.Name}.");

        var given = result.Children.OfType<OptionResult>().Select(one => one.Option).Intersect(Choices).ToList();
        if (given.Contains(_host) && given.Find(option => option != _host) is { } other)
            result.AddError($"--host does not work with {other.Name}: give one of them.");
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(_host) is not null)
            return await _host.RunAsync(parsed, _services, _ssh!, _placement.Output, cancellationToken);

        var (line, paths) = (new ParsedCommandLine(parsed), _services.Paths);
        var place = _placement.OnlyWith is var (flag, otherwise) && !line.HasFlag(flag) ? otherwise : _placement.Place;
        if (_placement.WithInput is { } withInput && line.Value(_placement.Inputs[0]) is not null)
            place = withInput;
        var (node, file, given) = (parsed.GetValue(_node), parsed.GetValue(_file), _kubeconfig.Of(parsed));
        var namesCluster = !_usesKubeconfig && (file is not null || !given.IsDefault);

        // Use the cluster file named in the environment only if this machine is not a node and the user selected no kubeconfig or context.
        // Otherwise the file's hosts could be combined with another cluster's kubeconfig.
        var isOnNode = Directory.Exists(paths.StateDirectory) || File.Exists(paths.KubeletKubeconfig) || File.Exists(paths.AdminKubeconfig);
        if (file is null && given.IsDefault && !isOnNode)
            file = FileOfVariable(line.IsWrite);
        _kubeconfig.OfClusterFile = file is null ? null : HostsFile.KubeconfigOf(file);
        var hasOnlySsh =
            place == CommandLocation.NewHost || (file is not null && given.IsDefault && !File.Exists(_kubeconfig.OfClusterFile));
        var cluster = hasOnlySsh ? null : _kubeconfig.Of(parsed);

        if (file is not null && line.HasFlag("--kubeadm"))
            return await RenewOnEachHostAsync(parsed, file, cluster, cancellationToken);

        var route = CommandRouter.Of(place, node is not null, namesCluster, file is not null, isOnNode);
        switch (route)
        {
            case CommandRoute.Local:
            case CommandRoute.SshIfApiIsDown when cluster is not null && await ApiAnswersAsync(cluster, cancellationToken):
                return await RunHereAsync(parsed, cancellationToken);
            case CommandRoute.NodeIfKubeconfig when KubeconfigProblem(given) is { } problem:
                return await RunWithoutClusterAsync(parsed, problem, cancellationToken);
        }

        var carried = new CommandForwarder(_services, parsed, _placement with { Place = place }, Consumed(parsed))
        {
            IsApiDown = route == CommandRoute.SshIfApiIsDown,
        };
        return await carried.RunAsync(node, cluster, file, _ssh!.Of(parsed), cancellationToken);
    }

    private string?[] Consumed(ParseResult parsed) =>
        [.. Choices.Concat(_ssh!.All).Where(parsed.CommandResult.Command.Options.Contains).Select(one => one.Name)];

    /// <summary>
    /// Runs <c>certs renew --kubeadm</c> over ssh on each control-plane host in turn. API servers that were down are awaited in a second
    /// pass, because etcd has no quorum until most hosts are renewed. The run stops early only if the command fails on a host.
    /// </summary>
    private async Task<int> RenewOnEachHostAsync(ParseResult parsed, string file, ClusterTarget? cluster, CancellationToken token)
    {
        var (line, worst) = (new ParsedCommandLine(parsed), 0);
        List<string> hosts = line.Value("--node") is { } only ? [only] : [.. (await HostsFile.ReadAsync(file, token)).ControlPlaneHosts];
        if (hosts.Count == 0)
            throw new CpctlException(ExitCode.BadInput, "nothing was renewed", $"{file} has no control-plane host", "Add them to it.");
        foreach (var host in hosts.ToArray())
        {
            var code = await OnHostAsync(host, "--first-pass");
            if (code == (int)ExitCode.Failed)
                return code;
            if (code != 0)
                hosts.Remove(host);
            worst = Math.Max(worst, code);
        }

        if (hosts.Count == 0 || line.HasFlag("--dry-run"))
            return worst;
        foreach (var host in hosts.Where(_ => !line.HasFlag("--no-wait")))
            worst = Math.Max(worst, await OnHostAsync(host, "--second-pass"));

        // Exit codes 2 and 3 promise that nothing was changed, but other hosts may have been renewed.
        return (ExitCode)worst is ExitCode.BadInput or ExitCode.Refused ? (int)ExitCode.Failed : worst;

        async Task<int> OnHostAsync(string host, string pass)
        {
            try
            {
                string?[] consumed = [.. Consumed(parsed), "--node"];
                var carried = new CommandForwarder(_services, parsed, _placement, consumed) { IsApiDown = true, Added = [pass] };
                return await carried.RunAsync(host, cluster, file, _ssh!.Of(parsed), token);
            }
            catch (CpctlException e) when (e.Code != ExitCode.Failed)
            {
                await _services.Console.Error.WriteLineAsync($"warning: {host} is left out: {e.Message}\n{e.Remedy}");
                return (int)e.Code;
            }
        }
    }

    /// <exception cref="CpctlException">Exit code 2: the command writes, and $KUBECONFIG and the cluster file disagree.</exception>
    private string? FileOfVariable(bool isWrite)
    {
        if (_services.Host.Variable(FileVariable) is not { Length: > 0 } file)
            return null;
        var kubeconfig = _services.Host.Variable("KUBECONFIG");
        return isWrite && !string.IsNullOrEmpty(kubeconfig) && Path.GetFullPath(kubeconfig) != HostsFile.KubeconfigOf(file)
            ? throw new CpctlException(
                ExitCode.BadInput,
                "two variables name a cluster",
                $"KUBECONFIG is {kubeconfig}, and {FileVariable} is {file}",
                "Unset one of them, or give --kubeconfig or --cluster-file."
            )
            : file;
    }

    private Task<int> RunHereAsync(ParseResult parsed, CancellationToken cancellationToken) =>
        _local is AsynchronousCommandLineAction action
            ? action.InvokeAsync(parsed, cancellationToken)
            : Task.FromResult(((SynchronousCommandLineAction)_local).Invoke(parsed));

    /// <summary>Runs a command meant for nodes on a machine that is not one, and adds advice on reaching a node to its error.</summary>
    private async Task<int> RunWithoutClusterAsync(ParseResult parsed, string problem, CancellationToken cancellationToken)
    {
        try
        {
            return await RunHereAsync(parsed, cancellationToken);
        }
        catch (CpctlException e)
        {
            var remedy = $"{e.Remedy}\nFrom another machine, give --kubeconfig or --cluster-file ({problem}).";
            throw new CpctlException(e.Code, e.What, e.Why, remedy, e);
        }
    }

    private string? KubeconfigProblem(ClusterTarget cluster)
    {
        try
        {
            _ = ClusterConnection.AccessOf(_services, cluster);
            return null;
        }
        catch (CpctlException e)
        {
            return e.What;
        }
    }

    /// <summary>Whether the API works. It reads an object, because an API server without etcd still answers /version.</summary>
    private async Task<bool> ApiAnswersAsync(ClusterTarget cluster, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(_services, cluster);
        try
        {
            _ = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            return true;
        }
        catch (Exception e) when (TransientApiErrorClassifier.Is(e) || e is KubernetesApiException { Status: HttpStatusCode.Unauthorized })
        {
            await _services.Console.Error.WriteLineAsync($"note: the command goes over ssh, because the API does not serve: {e.Message}");
            return false;
        }
        catch (KubernetesApiException)
        {
            return true;
        }
    }
}
