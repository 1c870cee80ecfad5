using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>An etcd member that runs as a systemd service on a control-plane node, as Kubespray and KubeKey install it.</summary>
/// <param name="Unit">The unit's full name, such as etcd.service.</param>
/// <param name="Version">The etcd binary's version, such as 3.5.21; empty if it can't be determined.</param>
/// <param name="User">The user that the unit runs as.</param>
public sealed record SystemdEtcdMember(string Unit, string Version, string User)
{
    private const string Prefix = "ETCD_";

    /// <summary>The service's flags that a static pod omits: cpctl issues the certificates, and Kubernetes needs no v2 API.</summary>
    private static readonly string[] OfService =
    [
        "cert-file",
        "trusted-ca-file",
        "peer-cert-file",
        "peer-trusted-ca-file",
        "initial-cluster-token",
        "enable-v2",
        "proxy",
        "unsupported-arch",
    ];

    /// <summary>The member's flags, from its command line, its environment or its configuration file. Paths are the host's.</summary>
    public ComponentPod Pod { get; init; } = new();

    /// <summary>The certificate that the unit's environment names for etcdctl; null for none.</summary>
    internal string? EtcdctlCertificate { get; private init; }

    /// <summary>If etcd runs as a service, makes the spec use the image etcd:X.Y.Z (no "-0" suffix) if the node already has it.</summary>
    public static async Task<JsonObject> WithLoadedImageAsync(
        KubeadmNode node,
        JsonObject fields,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (node.EtcdService is not { Version: var version })
            return fields;

        using var cri = new CriClient(node.Paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, time);
        try
        {
            return await cri.TryGetImageAsync($"{fields["imageRepository"]}/etcd:{version}", cancellationToken) is null
                ? fields
                : SpecPatch.Merge(fields, new JsonObject { ["etcd"] = new JsonObject { ["version"] = version } });
        }
        catch (CriException)
        {
            // Leave the spec unchanged if the container runtime does not answer, because a backup must work without it.
            return fields;
        }
    }

    /// <summary>Converts the etcd service to the static pod that kubeadm would run, with registry.k8s.io's tag format: VERSION-0.</summary>
    internal ComponentPod AsStaticPod(string repository) =>
        Pod with
        {
            Image = $"{repository}/etcd:{Version}-0",
            Flags = Pod
                .Flags.Where(flag => !OfService.Contains(flag.Key, StringComparer.Ordinal))
                .ToLookup(flag => flag.Key, flag => flag.Last(), StringComparer.Ordinal),
        };

    /// <summary>Finds this machine's etcd systemd service, running or stopped, that serves one of the API server's etcd URLs.</summary>
    internal static SystemdEtcdMember? Find(NodePaths paths, IHost host, IReadOnlyList<string> servers)
    {
        var processes = host.FindProcesses("etcd");
        foreach (var unit in processes.Select(one => one.Unit).OfType<string>().Append("etcd.service").Distinct(StringComparer.Ordinal))
        {
            var service = SystemdService.TryRead(paths, unit, host.HostName);
            var process = processes.FirstOrDefault(one => one.Unit == unit);
            if ((process?.Arguments ?? service?.Command) is not [var program, ..] command)
                continue;

            var variables = process is null ? null : HostFileReader.TryRead(paths.At($"proc/{process.Id}/environ"))?.Split('\0');
            var environment = variables is null ? service?.Environment : SystemdService.Assignments(variables);
            var pod = new ComponentPod
            {
                Component = ComponentNames.Etcd,
                IsOnHost = true,
                Flags = Flags(paths, command, environment, service),
            };
            if (!servers.Any(server => Serves(pod, server, host)))
                continue;

            var version = VersionOf(paths, host, program);
            return new(unit, version, service?.Settings["User"].LastOrDefault() ?? "root")
            {
                Pod = pod with { Image = $"etcd:{version}" },
                EtcdctlCertificate = environment?.GetValueOrDefault("ETCDCTL_CERT") ?? environment?.GetValueOrDefault("ETCDCTL_CERT_FILE"),
            };
        }

        return null;
    }

    /// <summary>Computes etcd's effective flags: command-line flags override ETCD_* variables, and a config file replaces both.</summary>
    private static ILookup<string, string> Flags(
        NodePaths paths,
        IReadOnlyList<string> command,
        IReadOnlyDictionary<string, string>? variables,
        SystemdService? service
    )
    {
        var flags = (variables ?? SystemdService.Assignments([]))
            .Where(one => one.Key.StartsWith(Prefix, StringComparison.Ordinal) && one.Value.Length > 0)
            .ToDictionary(one => one.Key[Prefix.Length..].ToLowerInvariant().Replace('_', '-'), one => one.Value, StringComparer.Ordinal);
        foreach (var flag in ComponentPod.FlagsOf(command))
            flags[flag.Key] = flag.Last();
        if (flags.TryGetValue("config-file", out var file))
            flags = Configured(HostFileReader.TryRead(paths.At(file)) ?? "");

        var directory = service?.Settings["WorkingDirectory"].LastOrDefault()?.TrimStart('-') ?? "/";
        var data = flags.GetValueOrDefault("data-dir", $"{flags.GetValueOrDefault("name", "default")}.etcd");
        flags["data-dir"] = Path.Combine(directory, data).TrimEnd('/');
        return flags.ToLookup(flag => flag.Key, flag => flag.Value, StringComparer.Ordinal);
    }

    /// <summary>Converts etcd's configuration file to flags. Its keys are the flags' names, except in its two TLS sections.</summary>
    private static Dictionary<string, string> Configured(string text)
    {
        var flags = new Dictionary<string, string>(StringComparer.Ordinal);
        try
        {
            Add("", Yaml.Read(text) as JsonObject);
        }
        catch (YamlFormatException)
        {
            // Treat a malformed configuration file as setting no flags; etcd can't start with it either.
        }

        return flags;

        void Add(string prefix, JsonObject? block)
        {
            foreach (var (name, value) in block ?? [])
            {
                if (value is JsonObject inner)
                    Add(name == "peer-transport-security" ? "peer-" : "", inner);
                else if (value is JsonArray list)
                    flags[prefix + name] = string.Join(',', list.Select(item => $"{item}"));
                else if (value?.ToString() is { Length: > 0 } setting)
                    flags[prefix + name] = setting;
            }
        }
    }

    /// <summary>Whether this etcd member serves the URL. The port tells it apart from a second etcd here, such as one for Events.</summary>
    private static bool Serves(ComponentPod pod, string server, IHost host) =>
        Uri.TryCreate(server, UriKind.Absolute, out var url)
        && $"{pod.Flag("advertise-client-urls")},{pod.Flag("listen-client-urls")}"
            .Split(',')
            .Any(one =>
                Uri.TryCreate(one, UriKind.Absolute, out var own)
                && (own.Scheme, own.Port) == (url.Scheme, url.Port)
                && (
                    own.Host == url.Host
                    || url.IsLoopback
                    || (IPAddress.TryParse(url.IdnHost, out var address) && host.Addresses.Contains(address))
                )
            );

    /// <summary>Runs <c>etcd --version</c>, unless etcd is a script: Kubespray's Docker wrapper would start a second container.</summary>
    private static string VersionOf(NodePaths paths, IHost host, string program)
    {
        if (StaticPodManifestFile.IsConfiguration(paths.At(program)))
            return "";
        var line = host.FirstLineAsync(program, ["--version"], CancellationToken.None).GetAwaiter().GetResult();
        return line?.Split(' ') is ["etcd", "Version:", var version] ? version.Trim() : "";
    }
}
