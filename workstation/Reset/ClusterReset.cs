using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Reset;

/// <summary><c>cpctl reset -f</c>: backs up a cluster, and resets all hosts of its cluster file. Every run inspects them anew.</summary>
public sealed class ClusterReset(ClusterFile file, SshOptions ssh, bool isDryRun, TimeProvider time, IHostProgress progress) : IDisposable
{
    private readonly ApplyAndRecoverSteps _run = new(file, ssh, isDryRun, time, progress);

    /// <summary>The backup that is taken before the hosts are reset; null if this command takes none.</summary>
    private PreResetBackup? _backup;

    /// <summary>The hosts that are nodes, or have begun to become one.</summary>
    private IEnumerable<RemoteHost> Nodes => _run.Fleet.Working.Where(host => !host.Facts!.IsBare);

    /// <summary>Inspects all hosts and plans the reset. Changes nothing.</summary>
    /// <param name="key">The recovery key for the last backup; null for the one beside the file.</param>
    /// <returns>What <see cref="RunAsync"/> would do, as sentences; none if no host is a node.</returns>
    /// <exception cref="CpctlException">A host does not answer or may belong to another cluster, or there can be no backup.</exception>
    public async Task<IReadOnlyList<string>> PlanAsync(string? key, bool skipsBackup, CancellationToken cancellationToken)
    {
        var (hosts, pins) = (_run.Fleet.Hosts, KubeconfigFile.PinsOf(file.Kubeconfig));
        await _run.Fleet.OpenAsync(locks: !isDryRun, cancellationToken);
        NodeAddressSelector.Make(hosts, file.Spec);
        if (HostCompatibility.Objection(hosts, file.Spec) is { } conflict)
            throw conflict;
        HostCATrustRules.VerifyPromotions(hosts, pins);
        if (Objection(hosts, pins, file.Kubeconfig) is { } objection)
            throw objection;
        if (!Nodes.Any())
            return [];

        var cluster = Nodes.Select(host => host.Facts!.Node?.ClusterId).FirstOrDefault(id => id is not null);
        var backup = new PreResetBackup(file, key ?? file.RecoveryKey, cluster, ssh, time);
        var hasData = _run.ControlPlaneNodes.Any();
        List<string> steps = [skipsBackup ? "Make no backup." : backup.Plan(hasData)];
        _backup = hasData && !skipsBackup ? backup : null;
        foreach (var role in Nodes.GroupBy(host => host.IsControlPlane).OrderBy(role => role.Key))
            steps.Add($"Reset the {(role.Key ? "control-plane nodes" : "workers")}: {string.Join(", ", role.Select(host => host.Name))}.");
        if (await UnlistedAsync(cancellationToken) is { } unlisted)
            steps.Add($"Leave {unlisted} running without a cluster.");
        return steps;
    }

    public Task<ApplyOrRecoverReport> RunAsync(CancellationToken cancellationToken) =>
        _run.ReportAsync(async () =>
        {
            await Fleet.EachAsync(Nodes, host => _run.Setup.InstallCpctlAsync(host, cancellationToken), cancellationToken);
            RequireNoFailure();
            if (_backup is not null)
            {
                var bundle = await _backup.MakeAsync(_run.ControlPlaneNodes, cancellationToken);
                _run.Notes.Add($"The last backup was copied to this machine and verified: {bundle}");
            }

            // Reset workers first, because a network plugin may need the API to remove their pods.
            await ResetAsync(Nodes.Where(host => !host.IsControlPlane));

            // Reset control-plane nodes one at a time. A node destroys its keys only if another node still has them, and in concurrent
            // resets each node would count on copies that are being destroyed.
            foreach (var host in Nodes.ToList())
                await ResetAsync([host]);
            _run.Notes.Add("The nodes' files are in /var/lib/cpctl/archive, with the cluster's private keys: protect or destroy them.");
            _run.Notes.Add($"`cpctl recover -f` brings the cluster back from a backup. For a new one, move {file.Kubeconfig} away.");

            async Task ResetAsync(IEnumerable<RemoteHost> hosts)
            {
                await Fleet.EachAsync(hosts, one => _run.ResetAsync(one, abandons: true, cancellationToken), cancellationToken);
                RequireNoFailure();
            }
        });

    public void Dispose() => _run.Dispose();

    /// <summary>Returns the error that forbids resetting the cluster; null if all hosts may be reset. Pure.</summary>
    /// <param name="hosts">The hosts. They have passed <see cref="HostCompatibility"/>, but an address may still be
    /// mistyped.</param>
    /// <param name="pins">The CAs in the kubeconfig beside the file. A node that trusts one belongs to this cluster.</param>
    internal static CpctlException? Objection(IReadOnlyList<RemoteHost> hosts, IReadOnlyList<AuthorityPin> pins, string kubeconfig)
    {
        const string what = "no host is reset";
        if (hosts.Where(host => host.Failure is not null).ToList() is [{ Failure: { } first }, ..] failed)
        {
            var why = NameList.Of(failed.Select(host => $"{host.Label}: {host.Failure!.Message}"), "\n");
            return new(first.Code, what, why, $"{first.Remedy}\nTo leave a host as it is, remove it from the file.");
        }

        var trusting = hosts
            .Where(host => host.Facts is { IsBare: false, Authorities.Count: > 0 })
            .ToLookup(host => host.Facts!.Authorities.Any(authority => pins.Contains(AuthorityPin.Of(authority))));
        var foreign = trusting[false].Where(host => host.Facts!.Node is null || trusting[true].All(own => own.Facts!.Node is null));
        return NameList.Of(foreign.Select(host => host.Label)) is { Length: > 0 } labels
            ? new(
                ExitCode.Refused,
                what,
                $"{labels} may belong to another cluster: {kubeconfig} {(pins.Count == 0 ? "is missing or unusable" : "has another CA")}",
                "Check the addresses. If they are right, let `cpctl apply` write the kubeconfig, or run `cpctl reset` on these hosts."
            )
            : null;
    }

    private void RequireNoFailure()
    {
        if (_run.Fleet.Hosts.Any(host => host.Failure is not null))
            throw new CpctlException(ExitCode.Failed, "the reset has stopped", "a host failed", "Correct its error, and run it again.");
    }

    /// <returns>A phrase that names the nodes missing from the cluster file, for a message; null if there are none.</returns>
    private async Task<string?> UnlistedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var request = _run.Request(objects: null, isDryRun: true);
            var (_, answer) = await KubectlHost.FindAsync(_run.ControlPlaneNodes, request, time, cancellationToken);
            var unlisted = NodeMembershipPlan.Of(_run.Fleet.Hosts, answer.Members, _ => false).Unlisted;
            return unlisted.Count == 0 ? null : $"{NameList.Of(unlisted.Select(member => member.Name))}, which the file does not list,";
        }
        catch (CpctlException)
        {
            return "any node that the file does not list";
        }
    }
}
