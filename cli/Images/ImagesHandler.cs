using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Cli.Images;

/// <summary><c>cpctl images</c>: lists, pulls, saves and loads the images that a control-plane node needs.</summary>
internal sealed class ImagesHandler(CliServices services, bool dryRun = false)
{
    public async Task ListAsync(ImageSelection selection, OutputFormat format, CancellationToken cancellationToken)
    {
        using var cri = Runtime();
        var images = await NeededAsync(selection, cri, cancellationToken);
        services.Console.WriteResult(format, images, ImageListFormatter.Write, ImageListFormatter.ToJson);
    }

    public async Task PullAsync(ImageSelection selection, string? credentials, CancellationToken cancellationToken)
    {
        if (credentials is not null)
            DockerConfigCredentials.Read(credentials);
        using var cri = await RunningRuntimeAsync(cancellationToken);
        if (dryRun)
        {
            foreach (var image in await NeededAsync(selection, cri, cancellationToken))
                await services.Console.Out.WriteLineAsync($"{(image.IsPresent is true ? "present" : "would pull")} {image.Name}");
            return;
        }

        if (selection.Config is { } file && !File.Exists(services.Paths.NodeIdentityFile))
            await PutRegistriesInPlaceAsync(file, cancellationToken);
        var puller = new ImagePuller(cri, credentials ?? services.Paths.RegistryCredentialsFile);
        await new RuntimeImagePuller(puller).PullAsync(
            await NeededAsync(selection, cri, cancellationToken),
            services.Console.Out.WriteLine,
            cancellationToken
        );
    }

    public async Task SaveAsync(ImageSelection selection, string file, IReadOnlyList<string> with, CancellationToken cancellationToken)
    {
        using var cri = await RunningRuntimeAsync(cancellationToken);
        var images = await NeededAsync(selection, cri, cancellationToken);
        var archive = new ImageArchive(services.Host, cri, services.Paths) { With = with, IsDryRun = dryRun };
        await archive.SaveAsync(images, file, cancellationToken);
        await services.Console.Out.WriteLineAsync(
            dryRun
                ? $"{images.Count} images would be written to {file}"
                : $"{images.Count} images are in {file}, {new FileInfo(file).Length / 1_000_000} MB"
        );
    }

    public async Task LoadAsync(string file, CancellationToken cancellationToken)
    {
        using var cri = await RunningRuntimeAsync(cancellationToken);
        var loaded = await new ImageArchive(services.Host, cri, services.Paths) { IsDryRun = dryRun }.LoadAsync(file, cancellationToken);
        foreach (var image in loaded)
            await services.Console.Out.WriteLineAsync($"{(dryRun ? "would load" : "loaded ")} {image}");
    }

    /// <param name="program">The path of the kubelet binary.</param>
    /// <param name="image">The image's name; null for the default.</param>
    /// <param name="file">The image archive to write.</param>
    public async Task BuildKubeletAsync(string program, string? image, string file, CancellationToken cancellationToken)
    {
        if (dryRun)
        {
            var planned = await KubeletImageBuilder.CheckAsync(program, image, cancellationToken);
            await services.Console.Out.WriteLineAsync($"{file} would have {planned}");
            return;
        }

        var (name, digest) = await KubeletImageBuilder.BuildAsync(program, image, file, cancellationToken);
        await services.Console.Out.WriteLineAsync($"{file} has {name}@{digest}");
    }

    /// <summary>
    /// Writes the container runtime's registry settings from a configuration file, as bootstrap does. Meant for a machine that is not a
    /// node yet; on a node the agent writes these settings.
    /// </summary>
    private async Task PutRegistriesInPlaceAsync(string file, CancellationToken cancellationToken)
    {
        var registries = (await ConfigFile.ReadAsync(file, cancellationToken)).Spec.Registries;
        if (new ContainerdRegistryConfig(services.Paths, services.Time).Apply(registries).Problem is { } problem)
            await services.Console.Error.WriteLineAsync($"warning: {problem}");
    }

    private async Task<IReadOnlyList<NeededImage>> NeededAsync(ImageSelection selection, ICri cri, CancellationToken cancellationToken) =>
        await new NeededImages(services.Host, cri, services.Paths).ListAsync(
            await ConfigurationAsync(selection, cancellationToken),
            selection.Further,
            cancellationToken
        );

    private async Task<ControlPlane> ConfigurationAsync(ImageSelection selection, CancellationToken cancellationToken)
    {
        if (selection.Config is { } file)
            return await ConfigFile.ReadAsync(file, cancellationToken);
        try
        {
            using var api = ClusterConnection.Open(services, selection.Kubeconfig);
            return await ApiErrorTranslator.ExplainAsync(() => LiveClusterConfigReader.ReadAsync(api, cancellationToken));
        }
        catch (CpctlException e)
        {
            throw new CpctlException(e.Code, e.What, e.Why, $"{e.Remedy} Without a cluster, name a configuration with --filename.", e);
        }
    }

    private CriClient Runtime() => new(services.Paths.RuntimeSocket, services.Time);

    private async Task<CriClient> RunningRuntimeAsync(CancellationToken cancellationToken)
    {
        var cri = Runtime();
        try
        {
            await cri.VersionAsync(cancellationToken);
            return cri;
        }
        catch (CriException e)
        {
            cri.Dispose();
            throw new CpctlException(
                ExitCode.Unreachable,
                "this machine's container runtime does not answer",
                e.Message,
                "Run this as root where the runtime runs; `systemctl status containerd` tells whether containerd does.",
                e
            );
        }
    }
}
