using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Fixes;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Cli.Preflight;

/// <summary><c>cpctl preflight</c>: checks whether this machine can become a node, and with --fix corrects what it can.</summary>
internal sealed class PreflightHandler(CliServices services)
{
    public async Task<int> RunAsync(
        PreflightArguments arguments,
        bool fix,
        bool dryRun,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var subject = await new PreflightInputResolver(services.Host, cri, services.Paths, services.Time).ResolveAsync(
            arguments,
            cancellationToken
        );
        var checks = PreflightRunner.Standard(services.Host, cri, services.Time);
        var report = await checks.RunAsync(subject, cancellationToken);
        if (fix)
        {
            var fixes = new PreflightFixer(services.Host, services.Time);
            if (report.Code == ExitCode.Refused)
            {
                services.Console.Error.WriteLine("nothing is fixed: this machine serves another installation");
            }
            else if (dryRun)
            {
                PrintFixes("would ", await fixes.PreviewAsync(subject, cancellationToken));
            }
            else
            {
                PrintFixes("", await fixes.RunAsync(subject, cancellationToken));
                report = await checks.RunAsync(subject, cancellationToken);
            }
        }

        services.Console.WriteResult(format, report, PreflightReportFormatter.Write, PreflightReportFormatter.ToJson);
        return (int)report.Code;
    }

    /// <summary>Prints the fixes to stderr, because stdout carries the report, which programs may parse.</summary>
    private void PrintFixes(string prefix, IReadOnlyList<string> steps)
    {
        foreach (var step in steps)
            services.Console.Error.WriteLine($"{prefix}fix {step}");
        if (steps.Count == 0)
            services.Console.Error.WriteLine("nothing to fix");
    }
}
