using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>Runs preflight checks concurrently, and reports all problems at once.</summary>
public sealed class PreflightRunner
{
    private readonly PreflightMachine _machine;
    private readonly IEnumerable<PreflightCheck> _checks;

    private PreflightRunner(PreflightMachine machine, IEnumerable<PreflightCheck> checks) => (_machine, _checks) = (machine, checks);

    /// <summary>Adjusts a finding's remedy to this machine, for example to the configuration file that its containerd reads.</summary>
    private Func<Finding, Finding> Adapt { get; init; } = finding => finding;

    public static PreflightRunner Standard(IHost host, ICri cri, TimeProvider time) =>
        new(new(host, cri, time), PreflightCatalog.All) { Adapt = finding => ContainerdAdviceRewriter.Adapt(finding, host) };

    /// <summary>Selects the checks to run before cpctl adopts a kubeadm node: those that even a working node can fail.</summary>
    public static PreflightRunner OfAdoption(IHost host, ICri cri, TimeProvider time) =>
        new(new(host, cri, time), PreflightCatalog.All.Where(check => check.IsForAdoption));

    /// <summary>Selects the checks of <c>cpctl doctor</c>: those that are quick, write nothing, and apply to an installed node.</summary>
    public static PreflightRunner OfRunningNode(IHost host, ICri cri, TimeProvider time) =>
        Standard(host, cri, time)
            .Only([
                ContainerRuntimeCheck.Definition,
                CgroupDriverCheck.Definition,
                SELinuxCheck.Definition,
                SwapCheck.Definition,
                CgroupsCheck.Definition,
                KernelModulesCheck.Definition,
                SysctlsCheck.Definition,
                MountOptionsCheck.Definition,
                ClockCheck.Definition,
                DiskSpaceCheck.Definition,
                MachineSizeCheck.Definition,
                DnsResolverCheck.Definition,
                NetworkManagerCheck.Definition,
            ]);

    /// <summary>Returns these preflight checks without the given one, which the caller runs later.</summary>
    internal PreflightRunner Without(PreflightCheck later) => Only(_checks.Where(check => check != later));

    /// <summary>Returns only the given checks, for the same machine.</summary>
    internal PreflightRunner Only(IEnumerable<PreflightCheck> checks) => new(_machine, checks) { Adapt = Adapt };

    public async Task<PreflightReport> RunAsync(PreflightInput subject, CancellationToken cancellationToken)
    {
        var selected = _checks.Where(check => subject.Selects(check.Name));
        var results = await Task.WhenAll(
            selected.Select(check => Task.Run(() => RunOneAsync(check, subject, cancellationToken), cancellationToken))
        );
        return new PreflightReport([.. results.SelectMany(findings => findings).Select(Adapt)]).RootCauseOnly().Ignoring(subject.Ignored);
    }

    /// <summary>Runs one check. An exception becomes a non-blocking finding, so that a broken check can't stop the command.</summary>
    private async Task<IReadOnlyList<Finding>> RunOneAsync(PreflightCheck check, PreflightInput subject, CancellationToken token)
    {
        try
        {
            return await check.RunAsync(subject, _machine, token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            const string Remedy = "This is usually harmless. If a later step fails, check this first.";
            return check.Named([new Finding(Severity.Unchecked, null, $"the check could not run: {e.Message}", Remedy)]);
        }
    }
}
