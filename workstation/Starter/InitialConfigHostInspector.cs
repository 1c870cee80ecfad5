using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Starter;

/// <summary><c>cpctl config init --hosts</c>: examines hosts over ssh, without changing them, to complete a new cluster's file.</summary>
public sealed class InitialConfigHostInspector(SshOptions ssh, TimeProvider time, IHostProgress progress)
{
    /// <param name="addresses">The hosts, as [USER@]ADDRESS.</param>
    /// <returns>The completed settings, and what the user must know about them.</returns>
    /// <exception cref="CpctlException">A host can't be examined.</exception>
    public async Task<(StarterConfigGenerator Settings, string Note)> ProposeAsync(
        StarterConfigGenerator given,
        IEnumerable<string> addresses,
        CancellationToken cancellationToken
    )
    {
        var entries = addresses.Select(SshTarget.Parse).Select(target => new HostEntry(target.Address, NodeRole.ControlPlane, target.User));
        using var fleet = new Fleet(entries.DistinctBy(entry => entry.Address, StringComparer.OrdinalIgnoreCase), ssh, time, progress);
        await fleet.OpenAsync(locks: false, cancellationToken);
        await Fleet.EachAsync(fleet.Working, ExamineAsync, cancellationToken);
        if (fleet.Hosts.FirstOrDefault(host => host.Failure is not null) is { Failure: { } failure } failed)
            throw new CpctlException(failure.Code, $"{failed.Label}: {failure.What}", failure.Why, failure.Remedy);
        NodeAddressSelector.Make(fleet.Hosts, new ControlPlaneSpec());
        return InitialConfigPlanner.For(given, fleet.Hosts);

        async Task ExamineAsync(RemoteHost host)
        {
            var printed = (await host.RunAsync(HostScripts.Named("environment"), cancellationToken)).OrThrow("examining the host");
            var values = new Dictionary<string, string>(host.Facts!.Values, StringComparer.Ordinal);
            foreach (var (name, value) in HostSurveyResult.Parse(printed, time.GetUtcNow()).Values)
                values[name] = value;
            host.Facts = host.Facts with { Values = values };
        }
    }
}
