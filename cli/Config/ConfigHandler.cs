using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Cli.Config;

/// <summary><c>cpctl config</c>: validates or migrates a configuration file, or prints it as bootstrap would complete it.</summary>
internal sealed class ConfigHandler(CliServices services)
{
    public async Task ValidateAsync(string file, CancellationToken cancellationToken)
    {
        var (given, notes) = await ConfigFile.ValidateAsync(file, cancellationToken);
        foreach (var note in notes)
            await services.Console.Error.WriteLineAsync($"note: {note}");
        await services.Console.Out.WriteLineAsync($"{file} is valid: Kubernetes {given.Spec.Version}, etcd {given.Spec.EtcdVersion}");
        foreach (var line in CronScheduleFormatter.Lines(given.Spec, services.Time.GetUtcNow()))
            await services.Console.Out.WriteLineAsync(line);
    }

    public async Task MigrateAsync(string file, CancellationToken cancellationToken)
    {
        var (text, objects) = await ConfigFile.MigrateAsync(file, cancellationToken);
        // Filter out control characters only on a terminal, so that a redirected file keeps characters such as carriage returns.
        await (services.Console.OutIsTerminal ? services.Console.Out : services.Console.Out.Plain).WriteAsync(text, CancellationToken.None);
        await services.Console.Error.WriteLineAsync(
            objects switch
            {
                0 => $"Nothing to migrate: no object is {CpctlApiGroup.Earlier}.",
                1 => $"Migrated 1 object to {CpctlApiGroup.Current}.",
                _ => $"Migrated {objects} objects to {CpctlApiGroup.Current}.",
            }
        );
    }

    public async Task PrintAsync(string file, string? ip, CancellationToken cancellationToken)
    {
        var given = await ConfigFile.ReadNewClusterAsync(file, cancellationToken);
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var completion = new NewClusterDefaults(cri) { RequiresImage = false, Environment = services.Host.Variable };
        var complete = await completion.CompleteAsync(given, NodeNaming.From(null, ip, services.Host), cancellationToken);
        ResultWriter.Write(
            services.Console.Out,
            OutputFormat.Yaml,
            JsonSerializer.SerializeToNode(complete with { ApiVersion = CpctlApiGroup.Current }, ApiJson.Default.ControlPlane)!
        );
        var notes = services.Console.Error;
        if (given.Spec.ControlPlaneEndpoint is null && ip is null)
        {
            await notes.WriteLineAsync(
                $"spec.controlPlaneEndpoint is the address of this machine, {complete.Spec.ControlPlaneEndpoint}. "
                    + "For another first node, specify --node-ip."
            );
        }
        if (complete.Spec.Images.Cpctl is null)
        {
            await notes.WriteLineAsync(
                "spec.images.cpctl is not set: this machine has no image of cpctl. bootstrap uses the image on the first node."
            );
        }
    }
}
