using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Cli.Bootstrap;

/// <summary><c>cpctl bootstrap</c>: installs the first node of a new cluster.</summary>
internal sealed class BootstrapHandler(CliServices services)
{
    public async Task<int> RunAsync(BootstrapArguments arguments, CancellationToken cancellationToken)
    {
        var paths = services.Paths;
        using var cri = new CriClient(paths.RuntimeSocket, services.Time);
        var request = await new BootstrapRequestResolver(services.Host, cri, paths, services.Time).ResolveAsync(
            arguments,
            cancellationToken
        ) with
        {
            Ignored = arguments.Ignored,
        };
        if (request.AlreadyDone is { } done)
        {
            if (services.Host.IsRoot)
                SavedBootstrapSettings.Retire(paths, services.Time);
            await services.Console.Out.WriteAsync(done);
            return (int)ExitCode.Done;
        }

        using var only = services.Host.IsRoot ? NodeOperationLock.Take(paths) : null;
        if (arguments.DryRun)
            return await DryRunAsync(request, cri, cancellationToken);
        var result = await new ConsoleDialog(services, "bootstrap").ShowAsync(
            PhaseNames.All,
            progress => new BootstrapSequence(services, cri).RunAsync(request, progress, cancellationToken),
            cancellationToken
        );
        await services.Console.Out.WriteAsync(result);
        return (int)ExitCode.Done;
    }

    private async Task<int> DryRunAsync(BootstrapRequestResolver.BootstrapInput request, ICri cri, CancellationToken cancellationToken)
    {
        var report = await new BootstrapSequence(services, cri).PreflightAsync(request, cancellationToken);
        foreach (var warning in report.Warnings)
            await services.Console.Error.WriteLineAsync($"warning: {warning.What}\n  do: {new IndentedText(warning.Remedy, 4)}");
        report.ThrowIfBlocked();
        await BootstrapDryRunFormatter.WriteAsync(services.Console.Out, request);
        return (int)ExitCode.Done;
    }
}
