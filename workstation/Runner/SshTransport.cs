using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Runner;

/// <summary>
/// Reaches a host of the cluster file over ssh. If the host's cpctl lacks this protocol version, the workstation's cpctl is uploaded for
/// one run.
/// </summary>
public sealed class SshTransport(HostsFile file, SshOptions options, TimeProvider time) : INodeTransport
{
    /// <summary>The script that prints a host's facts. Arguments: root directory, job socket, uploaded cpctl, protocol version.</summary>
    private const string Probe = """
        identity="$1/var/lib/cpctl/node.json"
        field() { sed -n 's/.*"'"$1"'": *"\([^"]*\)".*/\1/p' "$identity" 2>/dev/null || true; }
        name=$(field name)
        echo "name=${name:-$(uname -n)}"
        echo "endpoint=$(field endpoint)"
        echo "authorities=$(cat "$1/etc/kubernetes/pki/ca.crt" 2>/dev/null | base64 | tr -d '\n')"
        echo "architecture=$(uname -m)"
        [ ! -e "$1/etc/kubernetes/admin.conf" ] || echo control-plane=yes
        [ ! -e "$2" ] || echo running=yes
        for program in "$1/usr/local/bin/cpctl" "$1/usr/bin/cpctl" "$3"; do
          if "$program" machine relay "$4" >/dev/null 2>&1; then
            echo "cpctl=$program"
            break
          fi
        done
        """;

    private const int ShellCannotExecute = 126;

    private HostEntry? _host;

    public string Description => "over ssh";

    /// <summary>The cluster of the user's kubeconfig, to which a host must belong; null if there is no kubeconfig.</summary>
    public ClusterConnectionConfig? Cluster { get; init; }

    /// <summary>The directory that stands for the hosts' root; empty except in tests.</summary>
    internal string Root { get; init; } = "";

    public async Task<string> ChooseAsync(string id, RemoteCommand command, CancellationToken cancellationToken)
    {
        var (host, name) = await FindAsync(id, command, cancellationToken);
        _host = host;
        return name;
    }

    public async Task RelayAsync(string id, string node, Stream input, Stream output, CancellationToken cancellationToken)
    {
        // Look up the host by node name: a command that started through the API has no ssh host yet.
        _host ??= (await FindAsync(id, new RemoteCommand([]) { Node = node, AllowsWorker = true }, cancellationToken)).Host;
        using var session = await SshSession.OpenAsync(_host.Target, options, time, cancellationToken);
        var facts = await ProbeAsync(session, id, cancellationToken);
        if (!facts.Has("cpctl"))
        {
            using var uploads = new HostUploadFiles(file.Program);
            var copy = uploads.Copy(uploads.CpctlFor(facts.Architecture), CopyOfCpctl(id), "700");
            (await session.RunAsync(copy, cancellationToken)).OrThrow($"copying cpctl to {node}");
        }

        var relay = new RemoteScript("exec \"$@\"", facts["cpctl"] ?? CopyOfCpctl(id), "machine", "relay", RemoteJobRelay.Protocol, id);
        var end = await session.StreamAsync(relay, input, output, cancellationToken);
        if (end.ExitCode == ShellCannotExecute)
            throw RemoteJobRelay.NotExecutable(end.Error.Trim());
        end.OrThrow($"reaching {node}");
    }

    /// <summary>Does nothing: the job on the node removes the uploaded cpctl with its other files.</summary>
    public Task CleanUpAsync(string id, CancellationToken cancellationToken) => Task.CompletedTask;

    private static CpctlException NoHost(string? node, List<(HostEntry Host, CpctlException Error)> failures) =>
        failures is [var (_, first), ..]
            ? new(
                first.Code,
                "no host of the file can run the command",
                string.Join('\n', failures.Select(failure => $"{failure.Host.Target}: {failure.Error.Message}")),
                first.Remedy
            )
            : new(
                ExitCode.BadInput,
                $"the file has no host {node}".TrimEnd(),
                "no control-plane host fits",
                "For a worker, give --node the address or the name that the file has for it."
            );

    /// <summary>Finds the ssh host for a command, in the cluster file's order. A worker's self-reported name is not trusted.</summary>
    private async Task<(HostEntry Host, string Name)> FindAsync(string id, RemoteCommand command, CancellationToken cancellationToken)
    {
        var node = command.Node;
        var named = file.Hosts.FirstOrDefault(host => node is not null && (host.Name == node || host.Address == node));
        var failures = new List<(HostEntry Host, CpctlException Error)>();
        var fitting = new List<(HostEntry Host, string Name, bool IsPreferred, bool IsAvoided)>();
        foreach (var host in file.Hosts.Where(host => named is null ? host.Role == NodeRole.ControlPlane : host == named))
        {
            try
            {
                using var session = await SshSession.OpenAsync(host.Target, options, time, cancellationToken);
                var facts = await ProbeAsync(session, id, cancellationToken);
                var name = host.Name ?? facts["name"]?.ToLowerInvariant() ?? host.Address;
                if (node is not null && named is null && name != node)
                    continue;
                RequireOwn(facts);
                if (command.MakesNode && host.Role != NodeRole.ControlPlane)
                    throw new CpctlException(ExitCode.BadInput, "it gets no backup", "the file lists it as a worker", "Change its role.");
                if (!command.MakesNode && !command.AllowsWorker && !facts.Has("control-plane"))
                    throw new CpctlException(ExitCode.BadInput, "it is no control-plane node", "it has no admin.conf", "Name another.");

                // For a command that survives disconnects, search all hosts: it may already be running on a later one.
                var isPreferred = command.Preferred.Count == 0 || command.Preferred.Contains(name, StringComparer.Ordinal);
                var isAvoided = command.Avoided.Contains(name, StringComparer.Ordinal);
                if (node is not null || facts.Has("running") || (isPreferred && !isAvoided && !command.Continues))
                    return (host, name);
                fitting.Add((host, name, isPreferred, isAvoided));
            }
            catch (CpctlException e)
            {
                failures.Add((host, e));
            }
        }

        var best = fitting.Count > 0 ? fitting.MinBy(one => (!one.IsPreferred, one.IsAvoided)) : throw NoHost(node, failures);
        return (best.Host, best.Name);
    }

    /// <summary>Throws if the host belongs to another cluster. A matching CA or endpoint is enough, as either may have changed.</summary>
    private void RequireOwn(HostSurveyResult facts)
    {
        var known = RemoteCredentialCheck.Authorities(Cluster?.AuthorityPem).Select(AuthorityPin.Of).ToList();
        var held = facts.Authorities.Select(AuthorityPin.Of).ToList();
        var hasOtherAuthority = known.Count > 0 && held.Count > 0 && !held.Exists(known.Contains);
        if (hasOtherAuthority && !Cluster!.Endpoints.Any(url => $"{url.Host}:{url.Port}" == facts["endpoint"]))
        {
            throw new CpctlException(
                ExitCode.Refused,
                "it belongs to another cluster",
                $"it has neither the CA nor the endpoint of {Cluster}",
                "Correct the file's hosts. To use them anyway, leave out --kubeconfig, or move the kubeconfig beside the file away."
            );
        }
    }

    private string CopyOfCpctl(string id) => $"{Root}/{RemoteJobPaths.WorkPrefix}{id}/cpctl";

    private async Task<HostSurveyResult> ProbeAsync(SshSession session, string id, CancellationToken cancellationToken)
    {
        var probe = new RemoteScript(Probe, Root, $"{Root}/{RemoteJobPaths.Sockets}/{id}", CopyOfCpctl(id), RemoteJobRelay.Protocol);
        return HostSurveyResult.Parse((await session.RunAsync(probe, cancellationToken)).OrThrow("examining the host"), time.GetUtcNow());
    }
}
