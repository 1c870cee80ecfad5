using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Certs;

/// <summary><c>cpctl certs rotate</c>: requests a rotation from the operator and shows its progress.</summary>
internal sealed class CertificateRotateHandler(CliServices services, ClusterTarget kubeconfig)
{
    /// <param name="name">The CA or key to rotate.</param>
    /// <param name="authorities">A directory with the new CA; null lets the operator generate one.</param>
    /// <param name="wait">Waits until the rotation is complete.</param>
    public async Task RunAsync(
        string name,
        string? authorities,
        bool dryRun,
        bool wait,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        var provided = authorities is null ? null : UserSuppliedCaReader.Read(name, authorities, services.Time.GetUtcNow());
        using var api = ClusterConnection.Open(services, kubeconfig);
        var controlPlane = await ApiErrorTranslator.ExplainAsync(() => new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken));
        var rotation = new RotationRequester(api, name, provided);
        if (dryRun)
        {
            foreach (var line in await rotation.CheckAsync(controlPlane, cancellationToken))
                await services.Console.Out.WriteLineAsync(line);
            return;
        }

        var id = await rotation.SendAsync(services.Time, cancellationToken);
        if (!wait)
        {
            await SayAsync(
                $"the {RotationName.Title(name)} will be rotated; "
                    + $"status.rotation of ControlPlane {ControlPlane.OnlyName} shows the progress"
            );
            return;
        }

        KeyRotationStatus? done = null;
        await ProgressDisplaySelector.RunAsync(
            services.Console,
            services.Time,
            KeyRotationWatcher.Phases,
            async progress => done = await new KeyRotationWatcher(api, services.Time).FollowAsync(id, progress, cancellationToken),
            cancellationToken
        );
        await ReportAsync(done!, format);
    }

    private Task ReportAsync(KeyRotationStatus done, OutputFormat format)
    {
        if (format != OutputFormat.Table)
        {
            ResultWriter.Write(services.Console.Out, format, done, ApiJson.Default.KeyRotationStatus);
            return Task.CompletedTask;
        }

        var seconds = (done.CompletedAt!.Value - done.StartedAt!.Value).TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        return SayAsync(
            $"the {RotationName.Title(done.Name)} was rotated in {seconds} s; "
                + $"no node accepts the old one{new IndentedText(Aftermath(done.Name), 0)}"
        );
    }

    private static string Aftermath(string name) =>
        name == RotationName.Cluster
            ? "\nOlder copies of admin.conf and older join commands no longer work: "
                + "copy /etc/kubernetes/admin.conf again, and create new join commands with `cpctl token create`."
            : "";

    private Task SayAsync(TerminalLine text) => services.Console.Out.WriteLineAsync(text);
}
