using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.DevCluster;

/// <summary>Everything that nodes are made of, ready on this machine.</summary>
/// <param name="Cpctl">The published product; null for nodes that are to be without it.</param>
/// <param name="Images">Images of the release, imported on every node.</param>
/// <param name="CpctlImage">The product's image; null together with <paramref name="Cpctl"/>.</param>
/// <param name="CpctlPackage">The product's .deb; null together with <paramref name="Cpctl"/>.</param>
public sealed record Toolchain(
    KubernetesRelease Kubernetes,
    EtcdRelease Etcd,
    CpctlBinary? Cpctl,
    IReadOnlyList<ImageArchive> Images,
    ImageArchive? CpctlImage,
    string? CpctlPackage,
    string NodeImage,
    string LoadBalancerImage
)
{
    /// <summary>Serializes preparation, because clusters that start at the same time need the same files.</summary>
    private static readonly SemaphoreSlim Preparing = new(1, 1);

    /// <summary>Whether this cpctl knows spec.podNetwork. Without it, nodes give their pods a bridge.</summary>
    public bool HasPodNetwork { get; private init; } = true;

    /// <summary>The releases of Kubernetes and etcd, as reports name them.</summary>
    internal string Versions => $"Kubernetes {Kubernetes.Version}, etcd {Etcd.Version}";

    /// <summary>Returns a copy of this toolchain with the older etcd release from which upgrade tests start.</summary>
    public async Task<Toolchain> WithOlderEtcdAsync(Progress progress, CancellationToken cancellationToken)
    {
        var etcd = await Etcd.OlderAsync(progress, cancellationToken);
        return this with { Etcd = etcd, Images = await new ImageFactory(progress, cancellationToken).ReleaseImagesAsync(Kubernetes, etcd) };
    }

    /// <summary>Returns a copy of this toolchain with another release of Kubernetes.</summary>
    public async Task<Toolchain> WithKubernetesAsync(
        KubernetesRelease kubernetes,
        Progress progress,
        CancellationToken cancellationToken
    ) =>
        this with
        {
            Kubernetes = kubernetes,
            Images = await new ImageFactory(progress, cancellationToken).ReleaseImagesAsync(kubernetes, Etcd),
        };

    /// <summary>Returns a copy of this toolchain with the cpctl of an earlier commit, which is given by its hash.</summary>
    public async Task<Toolchain> WithCommitAsync(string commit, Progress progress, CancellationToken cancellationToken)
    {
        var show = new Command("git", "-C", DevPaths.Repository, "show", $"{commit}:Directory.Build.props");
        var version = CpctlBinary.VersionIn(await show.OutputAsync(cancellationToken));

        // Eight digits name the released commits too, whose builds are cached already.
        var cpctl = await ReleasedCommit.PublishAsync(commit[..8], progress, cancellationToken);
        var find = new Command("git", "-C", DevPaths.Repository, "grep", "-q", "podNetwork:", commit, "--", "api");
        var earlier = this with { HasPodNetwork = (await find.RunAsync(cancellationToken)).ExitCode == 0 };
        var images = new ImageFactory(progress, cancellationToken);
        return await earlier.WithCpctlAsync(cpctl with { Version = version }, images, cancellationToken);
    }

    /// <summary>Returns a copy of this toolchain whose nodes run another operating system.</summary>
    public async Task<Toolchain> OnAsync(NodeSystem system, Progress progress, CancellationToken cancellationToken) =>
        this with
        {
            NodeImage = await new EngineImages(progress, cancellationToken).NodeAsync(system),
        };

    /// <summary>The image of the etcd that a Debian suite has, for nodes that run another.</summary>
    public static async Task<ImageArchive> EtcdImageAsync(string suite, Progress progress, CancellationToken cancellationToken) =>
        await new ImageFactory(progress, cancellationToken).EtcdImageAsync(
            await EtcdRelease.OfSuiteAsync(suite, progress, cancellationToken)
        );

    /// <summary>Builds the images of another Kubernetes release, for nodes that are upgraded to it.</summary>
    public static Task<IReadOnlyList<ImageArchive>> KubernetesImagesAsync(
        KubernetesRelease kubernetes,
        Progress progress,
        CancellationToken cancellationToken
    ) => new ImageFactory(progress, cancellationToken).KubernetesImagesAsync(kubernetes);

    /// <summary>The image from which nodes take a release's kubelet.</summary>
    public static Task<ImageArchive> KubeletImageAsync(
        KubernetesRelease kubernetes,
        Progress progress,
        CancellationToken cancellationToken
    ) => new ImageFactory(progress, cancellationToken).KubeletImageAsync(kubernetes);

    /// <summary>Fetches or builds whatever is missing. It takes seconds when everything is cached.</summary>
    /// <param name="version">Kubernetes version; null for the default or what KUBE_BIN_DIR holds.</param>
    /// <param name="withCpctl">False leaves the product out.</param>
    public static async Task<Toolchain> PrepareAsync(
        string? version,
        Progress progress,
        CancellationToken cancellationToken,
        bool withCpctl = true
    )
    {
        await Preparing.WaitAsync(cancellationToken);
        try
        {
            return await MakeMissingAsync(version, progress, withCpctl, cancellationToken);
        }
        finally
        {
            Preparing.Release();
        }
    }

    private static async Task<Toolchain> MakeMissingAsync(
        string? version,
        Progress progress,
        bool withCpctl,
        CancellationToken cancellationToken
    )
    {
        // First, because a version that no source has must fail at once.
        var kubernetes = await KubernetesRelease.FindAsync(version, progress, cancellationToken);
        // Publishing takes longest, and the rest waits for downloads much of the time.
        var publishing = withCpctl ? CpctlBinary.FindAsync(progress, cancellationToken) : null;
        await ContainerEngine.EnsureAsync(progress, cancellationToken);
        var etcd = await EtcdRelease.FindAsync(progress, cancellationToken);
        var engineImages = new EngineImages(progress, cancellationToken);
        var factory = new ImageFactory(progress, cancellationToken);
        var nodeImage = await engineImages.NodeAsync(NodeSystem.Default);
        var loadBalancerImage = await engineImages.LoadBalancerAsync();
        var images = await factory.ReleaseImagesAsync(kubernetes, etcd);
        var bare = new Toolchain(kubernetes, etcd, Cpctl: null, images, CpctlImage: null, CpctlPackage: null, nodeImage, loadBalancerImage);
        if (publishing is null)
            return bare;
        await factory.ProgramRootAsync();
        return await bare.WithCpctlAsync(await publishing, factory, cancellationToken);
    }

    private async Task<Toolchain> WithCpctlAsync(CpctlBinary cpctl, ImageFactory factory, CancellationToken cancellationToken) =>
        this with
        {
            Cpctl = cpctl,
            CpctlImage = await factory.CpctlImageAsync(cpctl),
            CpctlPackage = await DevelopmentPackage.OfAsync(cpctl, cancellationToken),
        };
}
