using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.StaticPods.Rendering;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Installs what a host lacks, and runs its preflight checks. In a dry run, it only records what it would change.</summary>
internal sealed class HostSetup(ClusterFile file, Uploads uploads, bool isDryRun, Action<RemoteHost, string> warn)
{
    /// <summary>The staging folder for large files that are uploaded for a command. Only root can write there.</summary>
    public const string Inbox = "/var/cache/cpctl";

    private const string Images = "images";

    /// <summary>The cluster's Kubernetes version, which a new kubelet must not exceed; the file's until it is known.</summary>
    public string Version { get; set; } = file.Spec.Version;

    public IEnumerable<string> Ignored => (file.Hosts.Ignore ?? []).Select(check => $"--ignore={check}");

    public IEnumerable<(string Local, string Remote)> Archives =>
        uploads.CpctlImage.Union((file.Hosts.Images ?? []).Select(file.Beside)).Select((path, at) => (path, $"{Inbox}/images-{at}.tar"));

    /// <summary>The path on the host of the image archive from which it gets its kubelet; null for none.</summary>
    public string? KubeletArchive => file.Hosts.Kubelet is null ? ArchiveWith(name => name == AirGapHostPackages.Kubelet) : null;

    /// <returns>The version of a kubelet on the host; null if it prints none.</returns>
    public static async Task<string?> KubeletVersionAsync(RemoteHost host, string path, CancellationToken cancellationToken) =>
        ReleaseVersion.InKubeletOutput((await host.RunAsync(new RemoteScript("\"$1\" --version", path), cancellationToken)).Output);

    /// <summary>Installs the workstation's cpctl on the host. On a node, this replaces only the CLI, not the agent.</summary>
    public async Task InstallCpctlAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var program = uploads.CpctlFor(host.Facts!.Architecture);
        if (host.Facts["cpctl"] != uploads.HashOf(program) && !host.Changes.Contains("cpctl", StringComparer.Ordinal))
            await ChangeAsync(host, "cpctl", uploads.Copy(program, "/usr/local/bin/cpctl", "755"), cancellationToken);
    }

    /// <summary>Makes a host that is not a node ready to become one.</summary>
    /// <param name="configuration">The configuration of a cluster that may be created on this host; null if the host joins one.</param>
    public async Task PrepareAsync(RemoteHost host, string? configuration, CancellationToken cancellationToken)
    {
        await InstallCpctlAsync(host, cancellationToken);
        await UploadAsync(host, Archives, cancellationToken);
        await InstallRuntimeAsync(host, cancellationToken);
        await InstallKubeletAsync(host, cancellationToken);

        // Skip preflight in a dry run that left things uninstalled, and for an unfinished bootstrap or join, which runs its own checks.
        var canCheck = host.Facts!.IsBare && !(isDryRun && host.Changes.Count > 0);
        await LoadAsync(host, Archives, cancellationToken);
        if (canCheck)
            await PreflightAsync(host, configuration, cancellationToken);
        host.Rest(canCheck ? "ready" : "not checked yet");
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

    /// <summary>Returns the script that writes the file's kubelet to a path. The host must have <see cref="KubeletArchive"/>.</summary>
    /// <param name="version">The version to download if the file names no kubelet.</param>
    public RemoteScript KubeletScript(HostFacts facts, string version, string target)
    {
        const string unpack =
            """tar -xOf "$1" host/kubelet >"$2.partial" && chmod 755 "$2.partial" && sync "$2.partial" && mv "$2.partial" "$2" """;
        if (KubeletUrl(facts, version) is { } url)
            return HostScripts.Named("receive", target, "755", "", url);
        if (KubeletArchive is { } archive)
            return new RemoteScript(unpack, archive, target);
        var program = file.Beside(file.Hosts.Kubelet!);
        var copy = uploads.Copy(program, target, "755");
        return Uploads.RunsOn(program, facts.Architecture)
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
        var usesContainerd = !facts.Has("crio");
        var lacksContainerd = usesContainerd && !facts.Has("has-containerd");
        string[] packages =
        [
            .. lacksContainerd ? ["containerd", "containernetworking-plugins", "ca-certificates"] : Array.Empty<string>(),
            .. facts.Has("has-nft") ? Array.Empty<string>() : ["nftables"],
            .. !NeedsKubelet(facts) || KubeletUrl(facts, Version) is null || facts.Has("has-curl") ? Array.Empty<string>() : ["curl"],
        ];
        if (packages.Length > 0 && ArchiveWith(name => name != AirGapHostPackages.Kubelet) is { } archive)
            packages = ["--archive", archive];
        if (packages.Length > 0)
            await ChangeAsync(host, "packages", HostScripts.Named("packages", packages), cancellationToken);
        if (!usesContainerd)
            return;
        var configuration = ContainerdConfiguration.Render(file.Spec, facts.Has("restricted"));
        var wanted = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(configuration)));
        if (facts["containerd-config"] is { } replaceable && replaceable != wanted)
            await ChangeAsync(host, "containerd", HostScripts.Named("containerd", configuration), cancellationToken);
        else if (!facts.Has("containerd-runs"))
            await ChangeAsync(host, "containerd", new RemoteScript("systemctl --quiet enable --now containerd"), cancellationToken);
    }

    /// <summary>
    /// Whether a kubelet must be installed. If the cluster upgrades kubelets as packages, preflight asks for the package instead.
    /// </summary>
    private bool NeedsKubelet(HostFacts facts) =>
        (!facts.Has("has-kubelet") || IsTooNew(facts.OwnKubelet)) && file.Spec.Kubelet?.Source?.Type != KubeletSourceSpec.PackageType;

    private bool IsTooNew(string? kubelet) =>
        ReleaseVersion.TryParse(kubelet) is { } own
        && ReleaseVersion.TryParse(Version) is { } servers
        && own.IsNewerMinorThan(servers)
        && !Ignored.Contains("--ignore=kubelet", StringComparer.Ordinal);

    private string? KubeletUrl(HostFacts facts, string version) =>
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

    private async Task PreflightAsync(RemoteHost host, string? configuration, CancellationToken cancellationToken)
    {
        host.Report("preflight");
        List<string> arguments = ["preflight", "--fix", "--output=json", .. host.Naming, .. Ignored];
        arguments.AddRange(
            configuration is not null ? ["--config=-"]
            : host.IsControlPlane ? ["--join"]
            : ["--worker", "--join"]
        );

        // Without a configuration file, preflight assumes the systemd cgroup driver, and would turn swap off.
        if (configuration is null && !ContainerdConfiguration.UsesSystemd(file.Spec))
            arguments.Add("--ignore=cgroup-driver");
        if (configuration is null && file.Spec.Kubelet?.Configuration?["failSwapOn"]?.ToString() == "false")
            arguments.Add("--ignore=swap");
        if (configuration is null)
            arguments.Add($"--pod-subnet={file.Spec.Networking.PodSubnet}");
        if (configuration is null && file.Spec.PodNetwork is not null)
            arguments.Add("--pod-network");
        if (isDryRun)
            arguments.Add("--dry-run");
        var result = await host.RunAsync(RemoteScript.Cpctl(arguments).With(configuration ?? ""), cancellationToken);
        if (result.Output.Length == 0)
            throw result.Failure("preflight");
        if (result.Error.Split('\n').Any(line => line.StartsWith(isDryRun ? "would fix " : "fix ", StringComparison.Ordinal)))
            host.Changes.Add("fixes");

        // A change of the firewall is shown in full, because it opens ports.
        if (result.Error.Split("fix firewall: ") is [_, _, ..] opened)
        {
            var commands = string.Join('\n', opened[1..].Select(rest => rest.Split('\n')[0]));
            warn(host, $"firewall: cpctl {(isDryRun ? "would open" : "has opened")} it for the cluster, in these steps:\n{commands}");
        }

        var findings = StrictJson.Parse(result.Output)!["items"]!.AsArray().Where(item => !(isDryRun && (bool)item!["fixable"]!)).ToList();
        var errors = findings.FindAll(item => (string?)item!["level"] == "error" && !(bool)item["ignored"]!);
        foreach (var warning in findings.Except(errors))
            warn(host, $"{warning!["check"]}: {warning["message"]}\ndo: {warning["remedy"]}");
        if (errors.Count > 0)
        {
            throw new CpctlException(
                (ExitCode)result.ExitCode,
                "the host is not ready",
                string.Join('\n', errors.Select(item => $"{item!["check"]}: {item["message"]}")),
                string.Join('\n', errors.Select(item => $"{item!["remedy"]}"))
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
