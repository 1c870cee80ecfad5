using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Drills;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup verify --drill</c>: verifies a backup by a test restore.</summary>
internal sealed class DrillHandler(CliServices services)
{
    /// <returns>0 when restoring the bundle reproduces the cluster.</returns>
    public async Task<int> RunAsync(string backup, IReadOnlyList<string> identities, CancellationToken cancellationToken)
    {
        var drill = new RequestedDrill(services.Backups, services.Console.Out, services.Console.Error);
        await drill.RunAsync(backup, identities, cancellationToken);
        return (int)ExitCode.Done;
    }
}
