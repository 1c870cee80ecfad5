using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>A read-only preflight check, run concurrently with the others. Its description says when a machine passes.</summary>
public sealed class PreflightCheck : NamedCheck<PreflightInput>
{
    private readonly Func<PreflightInput, PreflightMachine, CancellationToken, Task<IReadOnlyList<Finding>>> _run;

    internal PreflightCheck(string name, Severity worst, string passes, Func<PreflightInput, PreflightMachine, IEnumerable<Finding>> run)
        : this(name, worst, passes, (subject, machine, _) => Task.FromResult<IReadOnlyList<Finding>>([.. run(subject, machine)])) { }

    internal PreflightCheck(
        string name,
        Severity worst,
        string passes,
        Func<PreflightInput, PreflightMachine, CancellationToken, Task<IReadOnlyList<Finding>>> run
    )
        : base(name, passes) => (Worst, _run) = (worst, run);

    /// <summary>The highest severity that the check reports.</summary>
    public Severity Worst { get; }

    /// <summary>Whether --ignore accepts this check. False where continuing could only fail, or would destroy something.</summary>
    public bool CanBeIgnored { get; init; } = true;

    /// <summary>What <c>cpctl preflight --fix</c> does about a finding; null when the user must fix it.</summary>
    public string? Fix { get; init; }

    /// <summary>Whether the check also runs before cpctl adopts a kubeadm node, because even a working node can fail it.</summary>
    internal bool IsForAdoption { get; init; }

    internal async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        try
        {
            return AppliesTo(subject) ? Named(await _run(subject, machine, token)) : [];
        }
        catch (CriException)
        {
            // Report nothing if the container runtime does not answer, because ContainerRuntimeCheck already reports that.
            return [];
        }
    }
}

/// <summary>The host, runtime and clock that preflight checks read.</summary>
internal sealed record PreflightMachine(IHost Host, ICri Cri, TimeProvider Time)
{
    private readonly Lock _gate = new();
    private Task<string?>? _kubeletVersion;

    /// <summary>Runs <c>kubelet --version</c> once for all checks, because it takes a tenth of a second.</summary>
    public Task<string?> KubeletVersionAsync(CancellationToken token)
    {
        lock (_gate)
            return _kubeletVersion ??= KubeletVersionReader.ReadAsync(Host, token);
    }
}
