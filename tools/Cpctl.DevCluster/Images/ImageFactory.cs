using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Releases;
using Cpctl.NodeLocal.Images;

namespace Cpctl.DevCluster.Images;

/// <summary>Builds the images that run on nodes. They are cached, and rebuilt only when their content changes.</summary>
internal sealed class ImageFactory(Progress progress, CancellationToken cancellationToken)
{
    /// <summary>The Debian packages of cpctl's image: shared libraries, TLS and nftables, but no shell.</summary>
    private static readonly string[] ProgramRoot =
    [
        "libc6",
        "libgcc-s1",
        "libstdc++6",
        "zlib1g",
        "libssl3",
        "ca-certificates",
        "tzdata",
        "netbase",
        "nftables",
        "libnftables1",
        "libnftnl11",
        "libmnl0",
        "libgmp10",
        "libjansson4",
        "libxtables12",
        "libedit2",
        "libtinfo6",
        "libbsd0",
        "libmd0",
    ];

    /// <summary>The Debian packages of the tools that kube-proxy calls in each mode, with their libraries.</summary>
    private static readonly string[] KubeProxyRoot =
    [
        "libc6",
        "netbase",
        "iptables",
        "libxtables12",
        "libip4tc2",
        "libip6tc2",
        "libnftnl11",
        "libmnl0",
        "conntrack",
        "libnetfilter-conntrack3",
        "libnfnetlink0",
        "ipset",
        "libipset13",
        "nftables",
        "libnftables1",
        "libgmp10",
        "libjansson4",
        "libedit2",
        "libtinfo6",
        "libbsd0",
        "libmd0",
    ];

    private static string Folder => Path.Combine(DevPaths.Cache, "images");

    /// <summary>The images of a release: Kubernetes' components, etcd, CoreDNS and pause.</summary>
    public async Task<IReadOnlyList<ImageArchive>> ReleaseImagesAsync(KubernetesRelease kubernetes, EtcdRelease etcd)
    {
        return [.. await KubernetesImagesAsync(kubernetes), await EtcdImageAsync(etcd), await CoreDnsImageAsync(), await PauseImageAsync()];
    }

    /// <summary>The images of the control plane's components, and of kube-proxy when the release has it.</summary>
    public async Task<IReadOnlyList<ImageArchive>> KubernetesImagesAsync(KubernetesRelease kubernetes)
    {
        var archives = new List<ImageArchive>();
        foreach (var component in ImageNames.KubernetesComponents)
        {
            archives.Add(
                await ProgramImageAsync(ImageNames.Kubernetes(component, kubernetes.Version), [kubernetes.Binary(component)], component)
            );
        }
        if (kubernetes.HasKubeProxy)
            archives.Add(await KubeProxyImageAsync(kubernetes));
        return archives;
    }

    private async Task<ImageArchive> KubeProxyImageAsync(KubernetesRelease kubernetes)
    {
        var root = await RootAsync(ImageNames.KubeProxy, KubeProxyRoot);
        var program = kubernetes.Binary(ImageNames.KubeProxy);

        // Debian's maintainer script would choose the iptables backend. Use the nft backend, like the nodes' own iptables.
        string[] commands =
        [
            .. from family in new[] { "iptables", "ip6tables" } from suffix in new[] { "", "-save", "-restore" } select family + suffix,
        ];
        var links = commands.Select(command => new ImageFile(
            $"{root}/usr/sbin/{command.Replace("tables", "tables-nft", StringComparison.Ordinal)}",
            $"/usr/sbin/{command}"
        ));
        var recipe = new ImageBuildSpec(
            ImageNames.Kubernetes(ImageNames.KubeProxy, kubernetes.Version),
            [
                [new ImageFile(root, "")],
                [.. links, new ImageFile(program, $"/usr/local/bin/{ImageNames.KubeProxy}")],
            ],
            [$"/usr/local/bin/{ImageNames.KubeProxy}"]
        );
        return await WriteAsync(OfGo(recipe), $"{ImageNames.KubeProxy}-{Fingerprint.OfText(root + Fingerprint.OfFiles(program))}");
    }

    /// <summary>The image from which nodes take the release's kubelet.</summary>
    public Task<ImageArchive> KubeletImageAsync(KubernetesRelease kubernetes) =>
        ProgramImageAsync(ImageNames.Kubernetes("kubelet", kubernetes.Version), [kubernetes.Binary("kubelet")], "kubelet");

    /// <summary>The image of one etcd release.</summary>
    public Task<ImageArchive> EtcdImageAsync(EtcdRelease etcd) =>
        ProgramImageAsync(
            ImageNames.Etcd(etcd.Version),
            [.. new[] { "etcd", "etcdctl", "etcdutl" }.Select(etcd.Binary).Where(File.Exists)],
            "etcd"
        );

    /// <summary>The image of cpctl: the published program over a root with the libraries it loads at run time.</summary>
    public async Task<ImageArchive> CpctlImageAsync(CpctlBinary cpctl)
    {
        var recipe = CpctlRecipe(ImageNames.Cpctl(cpctl.Version, cpctl.Hash), await ProgramRootAsync(), cpctl.Path);
        return await WriteAsync(recipe, $"cpctl-{cpctl.Version}-{cpctl.Hash}");
    }

    /// <summary>Returns the cached folder with the libraries of cpctl's image. It can be fetched while cpctl is still published.</summary>
    public Task<string> ProgramRootAsync() => RootAsync("program", ProgramRoot);

    /// <param name="name">The image's name.</param>
    /// <param name="root">What <see cref="FetchProgramRootAsync"/> fetched.</param>
    /// <param name="program">The published program.</param>
    public static ImageBuildSpec CpctlRecipe(string name, string root, string program) =>
        new(
            name,
            [
                [new ImageFile(root, "")],
                [new ImageFile(program, "/usr/bin/cpctl")],
            ],
            ["/usr/bin/cpctl"]
        );

    /// <summary>Fetches the libraries of cpctl's image as Debian has them now, with its security updates.</summary>
    public Task FetchProgramRootAsync(string folder, MachineArchitecture architecture) =>
        Scripts.RunAsync("binaries/fetch-root.sh", [folder, architecture.Name, .. ProgramRoot], progress, cancellationToken);

    private async Task<ImageArchive> ProgramImageAsync(string name, string[] programs, string entrypoint)
    {
        var files = programs.Select(path => new ImageFile(path, "/usr/local/bin/" + Path.GetFileName(path))).ToList();
        files.AddRange(await SharedLibraries.OfAsync(programs[0], cancellationToken));
        var recipe = new ImageBuildSpec(name, [files], ["/usr/local/bin/" + entrypoint]);
        return await WriteAsync(OfGo(recipe), $"{entrypoint}-{Fingerprint.OfFiles(programs)}");
    }

    private static ImageBuildSpec OfGo(ImageBuildSpec recipe) =>
        recipe with
        {
            Environment = [.. recipe.Environment, .. GoRuntime.Environment],
        };

    private async Task<ImageArchive> CoreDnsImageAsync()
    {
        var folder = await FetchedRelease.FolderAsync("coredns", FetchedRelease.CoreDnsVersion, progress, cancellationToken);
        return await ProgramImageAsync(ImageNames.CoreDns, [Path.Combine(folder, "coredns")], "coredns");
    }

    private async Task<ImageArchive> PauseImageAsync()
    {
        var root = await RootAsync("pause", "catatonit");
        var recipe = new ImageBuildSpec(
            ImageNames.Pause,
            [
                [new ImageFile(Path.Combine(root, "usr/bin/catatonit"), "/pause")],
            ],
            ["/pause", "-P"]
        );
        return await WriteAsync(recipe, "pause-1");
    }

    private async Task<string> RootAsync(string name, params string[] packages)
    {
        var folder = Path.Combine(DevPaths.Cache, "roots", $"{name}-{Fingerprint.OfText(string.Join(' ', packages))}");
        if (!Directory.Exists(folder))
        {
            await progress.StepAsync($"fetching {packages.Length} packages for the {name} image", () =>
                Scripts.RunAsync(
                    "binaries/fetch-root.sh",
                    [folder, MachineArchitecture.Host.Name, .. packages],
                    progress,
                    cancellationToken
                )
            );
        }
        return folder;
    }

    private async Task<ImageArchive> WriteAsync(ImageBuildSpec recipe, string content)
    {
        // Include the layout in the file name, so that the same content with another layout gets its own cache entry.
        var files = recipe.Layers.SelectMany(layer => layer).Select(file => file.Target);
        string[] layout = [.. files, .. recipe.Entrypoint, .. recipe.Environment, recipe.Name];
        var path = Path.Combine(Folder, $"{content}-{Fingerprint.OfText(string.Join('\n', layout))}.tar");
        if (!File.Exists(path))
            await progress.StepAsync($"writing image {recipe.Name}", () => OciArchiveWriter.WriteAsync(recipe, path, cancellationToken));
        return new ImageArchive(recipe.Name, path);
    }
}
