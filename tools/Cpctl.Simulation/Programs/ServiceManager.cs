namespace Cpctl.Simulation.Programs;

/// <summary>A machine's systemd, as the product sees it. It is a <see cref="Kernel.Machine.Part{T}"/>.</summary>
internal sealed class ServiceManager
{
    /// <summary>Runs systemctl with these arguments.</summary>
    public Func<IReadOnlyList<string>, (int ExitCode, string Output)> Run { get; set; } = _ => (1, "systemd is not running");
}
