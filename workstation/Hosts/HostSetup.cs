using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Installs what a host lacks, and runs its preflight checks. In a dry run, it only records what it would change.</summary>
internal sealed class HostSetup(ClusterFile file, HostUploadFiles uploads, bool isDryRun, Action<RemoteHost, string> warn)
{
    /// <summary>The staging folder for large files that are uploaded for a command. Only root can write there.</summary>
    public const string Inbox = "/var/cache/cpctl";

    private const string Images = "images";

    private const string InstalledCpctl = "/usr/local/bin/cpctl";

    /// <summary>The preflight checks that ask the container runtime.</summary>
    private static readonly string[] RuntimeChecks = ["runtime", "cgroup-driver", "registries", "selinux", "network-plugins"];

    /// <summary>The cluster's Kubernetes version, which a new kubelet must not exceed. It starts as the file's version.</summary>
    public string Version { get; set; } = file.Spec.Version;

    public IEnumerable<string> Ignored => (file.Hosts.Ignore ?? []).Select(check => $"--ignore={check}");

    public IEnumerable<(string Local, string Remote)> Archives =>
        uploads.CpctlImage.Union((file.Hosts.Images ?? []).Select(file.Beside)).Select((path, at) => (path, $"{Inbox}/images-{at}.tar"));

    /// <summary>The path on the host of the image archive from which it gets its kubelet; null for none.</summary>
    public string? KubeletArchive => file.Hosts.Kubelet is null ? ArchiveWith(name => name == AirGapHostPackages.Kubelet) : null;

    /// <returns>The version of a kubelet on the host; null if it prints none.</returns>
    public static async Task<string?> KubeletVersionAsync(RemoteHost host, string path, CancellationToken cancellationToken) =>
        ReleaseVersion.InKubeletOutput((await host.RunAsync(new RemoteScript("\"$1\" --version", path), cancellationToken)).Output);

    /// <summary>
    /// The temporary path of the cpctl binary that checks a host. It is in /usr/local/bin, because other folders may be mounted noexec. A
    /// dry run uses a separate path, because it does not lock the host. System.CommandLine fails in a program with a name such as .cpctl.
    /// </summary>
    private string StagedCpctl => $"/usr/local/bin/cpctl.{(isDryRun ? "dry-run" : "new")}";

    /// <summary>Whether the host has the workstation's cpctl.</summary>
    public bool HasCpctl(RemoteHost host) =>
        host.Facts!["cpctl"] == uploads.HashOf(uploads.CpctlFor(host.Facts.Architecture))
        || (!isDryRun && host.Changes.Contains("cpctl", StringComparer.Ordinal));

    /// <summary>Installs the workstation's cpctl on the host. On a node, this replaces only the CLI, not the agent.</summary>
    public async Task InstallCpctlAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var program = uploads.CpctlFor(host.Facts!.Architecture);
        if (host.Facts["cpctl"] == uploads.HashOf(program) || host.Changes.Contains("cpctl", StringComparer.Ordinal))
            return;
        var move = new RemoteScript("""mv "$1" "$2" """, StagedCpctl, InstalledCpctl);
        await ChangeAsync(host, "cpctl", host.HasStagedCpctl ? move : uploads.Copy(program, InstalledCpctl, "755"), cancellationToken);
    }

    /// <summary>Refuses a host that could not become a node, before anything is installed. Call <see cref="CleanUpAsync"/> later.</summary>
    /// <param name="configuration">The configuration of a cluster that may be created on this host; null if the host joins one.</param>
    public async Task CheckAsync(RemoteHost host, string? configuration, CancellationToken cancellationToken)
    {
        var facts = host.Facts!;
        var program = uploads.CpctlFor(facts.Architecture);

        // Build the script only to validate it: that throws if the kubelet can't run on the host.
        if (NeedsKubelet(facts))
            _ = KubeletScript(facts, Version, StagedKubelet.Installed);

        // An unfinished bootstrap or join runs its own checks.
        if (!facts.IsBare)
            return;
        host.HasStagedCpctl = facts["cpctl"] != uploads.HashOf(program);
        if (host.HasStagedCpctl)
            await host.DoAsync("copying cpctl", uploads.Copy(program, StagedCpctl, "755"), cancellationToken);

        var changesRuntime = HostRuntimePlanner.ContainerdChange(facts, file.Spec) is not null;
        string[] pending =
        [
            .. changesRuntime ? RuntimeChecks : [],
            .. changesRuntime || Archives.Any() ? ["cpctl-image", "images"] : Array.Empty<string>(),
            .. NeedsKubelet(facts) ? ["kubelet"] : Array.Empty<string>(),
            .. changesRuntime || !facts.Has("has-cni-plugins") ? ["pod-network"] : Array.Empty<string>(),
            .. facts.Has("has-nft") ? Array.Empty<string>() : ["nft"],
        ];
        var preview = new HostPreflight(host, file, configuration)
        {
            Program = host.HasStagedCpctl ? StagedCpctl : "cpctl",
            Pending = pending,
        };

        var warnings = new List<string>();
        var needsFixes = await preview.RunAsync(isDryRun ? warn : (_, text) => warnings.Add(text), cancellationToken);
        if (needsFixes && isDryRun)
            host.Changes.Add("fixes");

        // If anything is left to install or fix, a real run repeats the preflight afterwards, and shows the warnings then.
        host.HasPassedPreflight = !needsFixes && pending.Length == 0;
        if (host.HasPassedPreflight)
            warnings.ForEach(text => warn(host, text));
    }

    /// <summary>Removes the temporary cpctl binary that checked the host, unless it was installed or the connection has dropped.</summary>
    public async Task CleanUpAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        if (host.HasStagedCpctl && host.Failure?.Code != ExitCode.Unreachable)
            await host.RunAsync(new RemoteScript("""rm -f "$1" """, StagedCpctl), cancellationToken);
        host.HasStagedCpctl = false;
    }

    /// <summary>Sets the container runtime's proxy to the cluster file's, or else the host's. A change restarts the runtime.</summary>
    public Task SetProxyAsync(RemoteHost host, CancellationToken cancellationToken) =>
        HostProxyResolver.RuntimeChange(host, file.Hosts.Proxy) is { } script
            ? ChangeAsync(host, "proxy", script, cancellationToken)
            : Task.CompletedTask;

    /// <summary>
    /// The roles for which a host's firewall has to be opened. The operator promotes spares and demotes control-plane nodes without a
    /// login, so these need both. A new host's preflight covers its role in the file. Pure.
    /// </summary>
    public static IEnumerable<NodeRole> FirewallRoles(RemoteHost host, ControlPlaneSizeSpec? size) =>
        from role in new[] { NodeRole.ControlPlane, NodeRole.Worker }
        let mayChange = size is not null && (host.Entry.Role == NodeRole.ControlPlane || host.Entry.Pool == size.SparePool)
        where host.Facts!.Has("firewall") && (role == host.Entry.Role ? host.IsNode : mayChange)
        select role;

    /// <summary>Opens a host's ufw or firewalld for its <see cref="FirewallRoles"/> and the pod network.</summary>
    public async Task OpenFirewallAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        foreach (var role in FirewallRoles(host, file.Spec.ControlPlane))
        {
            await InstallCpctlAsync(host, cancellationToken);
            var preflight = new HostPreflight(host, file, configuration: null) { Pending = isDryRun ? [] : null, FirewallRole = role };
            if (isDryRun && host.Changes.Contains("cpctl", StringComparer.Ordinal))
                warn(host, "firewall: a real run opens what the cluster needs. A dry run can show that only when the host has this cpctl.");
            else if (await preflight.RunAsync(warn, cancellationToken) && !host.Changes.Contains("fixes", StringComparer.Ordinal))
                host.Changes.Add("fixes");
        }
    }

    /// <summary>Makes a host that is not a node ready to become one.</summary>
    /// <param name="configuration">The configuration of a cluster that may be created on this host; null if the host joins one.</param>
    public async Task PrepareAsync(RemoteHost host, string? configuration, CancellationToken cancellationToken)
    {
        await InstallCpctlAsync(host, cancellationToken);
        await UploadAsync(host, Archives, cancellationToken);
        await InstallRuntimeAsync(host, cancellationToken);
        await InstallKubeletAsync(host, cancellationToken);
        await LoadAsync(host, Archives, cancellationToken);
        var isChecked = isDryRun || host is { HasPassedPreflight: true, Changes: [] or ["cpctl"] };
        if (host.Facts!.IsBare && !isChecked && await new HostPreflight(host, file, configuration).RunAsync(warn, cancellationToken))
            host.Changes.Add("fixes");
        await OpenFirewallAsync(host, cancellationToken);
        host.Rest("ready");
    }

    public async Task UploadAsync(RemoteHost host, IEnumerable<(string Local, string Remote)> archives, CancellationToken cancellationToken)
    {
        foreach (var (local, remote) in archives)
            await ChangeAsync(host, Images, uploads.Copy(local, remote, "600"), cancellationToken);
    }

    /// <summary>Loads uploaded archives, and deletes them.</summary>
    public async Task LoadAsync(RemoteHost host, IEnumerable<(string Local, string Remote)> archives, CancellationToken cancellationToken)
    {
        const string load = """trap 'rm -f "$1"' EXIT; cpctl images load "$1" """;
        foreach (var (_, remote) in archives)
            await ChangeAsync(host, Images, new RemoteScript(load, remote), cancellationToken);
    }

    /// <summary>Returns the script that installs the kubelet at a path. Any <see cref="KubeletArchive"/> must be uploaded first.</summary>
    /// <param name="version">The version to download if the file names no kubelet.</param>
    public RemoteScript KubeletScript(HostSurveyResult facts, string version, string target)
    {
        const string unpack =
            """tar -xOf "$1" host/kubelet >"$2.partial" && chmod 755 "$2.partial" && sync "$2.partial" && mv "$2.partial" "$2" """;
        if (KubeletUrl(facts, version) is { } url)
            return HostScripts.Named("receive", target, "755", "", url);
        if (KubeletArchive is { } archive)
            return new RemoteScript(unpack, archive, target);
        var program = file.Beside(file.Hosts.Kubelet!);
        var copy = uploads.Copy(program, target, "755");
        return HostUploadFiles.RunsOn(program, facts.Architecture)
            ? copy
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{program} does not run on the host",
                $"it is no program for Linux on {facts.Architecture}",
                "Name another kubelet in the file's Hosts, or none."
            );
    }

    /// <summary>Returns the path on the host of the first image archive that contains a wanted file; null if none does.</summary>
    private string? ArchiveWith(Func<string, bool> isWanted) =>
        Archives.FirstOrDefault(archive => uploads.HostFilesIn(archive.Local).Any(isWanted)).Remote;

    private async Task InstallRuntimeAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var facts = host.Facts!;
        var missing = HostRuntimePlanner.Packages(facts, downloads: NeedsKubelet(facts) && KubeletUrl(facts, Version) is not null);
        string[] names = [.. missing.Select(package => package.Name)];
        try
        {
            if (names.Length > 0)
            {
                string[] arguments = ArchiveWith(name => name != AirGapHostPackages.Kubelet) is { } tar ? ["--archive", tar] : names;
                await ChangeAsync(host, "packages", HostScripts.Named("packages", arguments), cancellationToken);
            }
        }
        catch (CpctlException e) when (e.Code == ExitCode.Failed && !missing.Any(package => package.IsRequired))
        {
            warn(host, $"pods may not start without {string.Join(", ", names)}: {e.Message}\ndo: Install that yourself, if they need it.");
        }

        await SetProxyAsync(host, cancellationToken);
        if (HostRuntimePlanner.ContainerdChange(facts, file.Spec) is { } change)
            await ChangeAsync(host, "containerd", change, cancellationToken);
    }

    /// <summary>Whether a kubelet must be installed. If kubelets come as packages, preflight requires the package instead.</summary>
    private bool NeedsKubelet(HostSurveyResult facts) =>
        (!facts.Has("has-kubelet") || IsTooNew(facts.OwnKubelet)) && file.Spec.Kubelet?.Source?.Type != KubeletSourceSpec.PackageType;

    private bool IsTooNew(string? kubelet) =>
        ReleaseVersion.TryParse(kubelet) is { } own
        && ReleaseVersion.TryParse(Version) is { } servers
        && own.IsNewerMinorThan(servers)
        && !Ignored.Contains("--ignore=kubelet", StringComparer.Ordinal);

    private string? KubeletUrl(HostSurveyResult facts, string version) =>
        KubeletArchive is not null ? null
        : file.Hosts.Kubelet is null ? $"https://dl.k8s.io/release/{version}/bin/linux/{facts.Architecture}/kubelet"
        : file.KubeletUrl;

    private async Task InstallKubeletAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        if (!NeedsKubelet(host.Facts!))
            return;
        await ChangeAsync(host, "kubelet", KubeletScript(host.Facts!, Version, StagedKubelet.Installed), cancellationToken);
        var installed = isDryRun ? null : await KubeletVersionAsync(host, StagedKubelet.Installed, cancellationToken);
        if (IsTooNew(installed))
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"the file's kubelet is {installed}, but the cluster or its backup has {Version}",
                "a kubelet must not be newer than the API servers",
                $"Set `kubelet` in the file's Hosts to a kubelet {Version}, and run the same command again."
            );
        }
    }

    private async Task ChangeAsync(RemoteHost host, string what, RemoteScript script, CancellationToken cancellationToken)
    {
        if (!isDryRun)
            await host.DoAsync($"installing {what}", script, cancellationToken);
        if (!host.Changes.Contains(what, StringComparer.Ordinal))
            host.Changes.Add(what);
    }
}
