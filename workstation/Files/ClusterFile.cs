using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Workstation.Files;

/// <summary>A validated cluster file for <c>cpctl apply</c>: a ControlPlane, its Hosts, and any NodePools and ConfigMaps.</summary>
public sealed class ClusterFile
{
    private readonly string _path;
    private readonly KubectlManifestFile _changes;
    private readonly JsonObject _written;
    private string? _objects;

    private ClusterFile(string path, KubectlManifestFile changes, ControlPlaneSpec spec, HostsSpec hosts) =>
        (_path, _changes, _written, Spec, Hosts) = (path, changes, changes.Cluster!, spec, hosts);

    /// <summary>The cluster's address as the file gives it: its endpoint, its virtual IP, or its only control-plane host.</summary>
    public string Endpoint =>
        Spec.ControlPlaneEndpoint
        ?? (Spec.VirtualAddresses is [var shared, ..] ? shared : Hosts.Hosts.First(host => host.Role == NodeRole.ControlPlane).Address);

    /// <summary>The file's API objects as YAML. <see cref="ReadObjectsAsync"/> must have been called.</summary>
    internal string Objects => _objects ?? throw new InvalidOperationException($"{nameof(ReadObjectsAsync)} was not called");

    /// <summary>The program that renders charts.</summary>
    internal string Helm { get; set; } = "helm";

    internal ControlPlaneSpec Spec { get; }

    internal HostsSpec Hosts { get; }

    internal string Kubeconfig => HostsFile.KubeconfigOf(_path);

    internal string BackupFolder => Path.ChangeExtension(Path.GetFullPath(_path), ".backups");

    internal string RecoveryKey => Beside("recovery.key");

    internal bool HasBackupSettings => _written["backup"] is not null;

    internal bool HasManifests => Spec.Manifests.Count > 0 || Hosts.Manifests is { Count: > 0 };

    /// <summary>The URL from which hosts download the kubelet; null if the cluster file gives a local binary or none.</summary>
    internal string? KubeletUrl => Hosts.Kubelet is { } text && text.Contains("://", StringComparison.Ordinal) ? text : null;

    /// <exception cref="CpctlException">The file is invalid (exit code 2). The message lists every problem.</exception>
    public static async Task<ClusterFile> ReadAsync(string path, CancellationToken cancellationToken)
    {
        if (path == ConfigFile.StandardInput)
            throw Lacks(path, "name", "Give a file: the kubeconfig and the recovery key are written beside it.");
        var changes = await ConfigFile.ReadChangesAsync(path, cancellationToken);
        if (changes.Hosts is null || changes.Cluster is null)
        {
            throw changes.Hosts is null
                ? Lacks(path, "Hosts", "Add a document of kind Hosts; `cpctl apply --help` shows one.")
                : Lacks(path, "ControlPlane", "Add it; `cpctl config init -` prints one.");
        }

        var spec = (await ConfigFile.ReadAsync(path, cancellationToken)).Spec;
        var hosts = HostsFile.Parse(changes.Hosts);
        var file = new ClusterFile(path, changes, spec, hosts);
        ConfigProblem[] problems =
        [
            .. HostsSpecValidator.Check(hosts, spec, [.. changes.Pools.Keys]),
            .. file.MissingFiles(),
            .. file.BadManifests(),
        ];
        return problems.Length == 0
            ? file
            : throw ConfigFile.Bad(path, [.. problems.Select(problem => problem with { Path = $"Hosts {problem.Path}" })]);
    }

    /// <summary>
    /// Returns the file's API objects as YAML documents, plus a ConfigMap and an entry in spec.manifests for each manifest that Hosts
    /// lists. This may download manifests, so it is a separate step, which a recovery skips.
    /// </summary>
    /// <exception cref="CpctlException">Manifests are invalid (exit code 2, listing every problem), or a download failed (4).</exception>
    public async Task<string> ReadObjectsAsync(CancellationToken cancellationToken)
    {
        var manifests = await ManifestFileLoader.ReadAsync(
            Hosts.Manifests ?? [],
            source => source.File ?? $"{source.Name}.yaml",
            source => source.ReadAsync(Beside, Spec.Version, Helm, cancellationToken)
        );
        return _objects = Documents(_changes, manifests);
    }

    /// <returns>The credentials as config.json; null if Hosts names none.</returns>
    /// <exception cref="CpctlException">They can't be read (exit code 2).</exception>
    internal string? ReadRegistryCredentials() =>
        Hosts.RegistryCredentials is { } name ? DockerConfigCredentials.Read(Beside(name)).Text : null;

    /// <summary>Resolves a path in the Hosts object against the cluster file's folder.</summary>
    internal string Beside(string name) => Path.GetFullPath(name, Path.GetDirectoryName(Path.GetFullPath(_path))!);

    /// <summary>
    /// The configuration for <c>cpctl bootstrap</c>. Manifest sets and their ConfigMaps are applied later, once the API is up.
    /// </summary>
    /// <param name="recipient">The public key for encrypting the default backups; null if the file has its own backup settings.</param>
    internal string FirstConfiguration(string? recipient)
    {
        var spec = _written.DeepClone().AsObject();
        spec.Remove("manifests");
        if (recipient is not null)
            spec["backup"] = StarterConfigGenerator.Backup([recipient]);
        return Yaml.Write(ClusterConfigReader.Document(spec));
    }

    private static string Documents(KubectlManifestFile changes, IReadOnlyList<ConfigMap> manifests)
    {
        var spec = changes.Cluster!.DeepClone().AsObject();
        foreach (var set in manifests.Select(ManifestFileLoader.SetOf))
        {
            var sets = (spec["manifests"] ??= new JsonArray()).AsArray();
            if (!sets.Any(other => other?["name"]?.ToString() == set.Name))
                sets.Add((JsonNode)new JsonObject { ["name"] = set.Name, ["configMap"] = set.ConfigMap });
        }

        IEnumerable<JsonNode?> objects =
        [
            ClusterConfigReader.Document(spec),
            .. changes.Pools.Select(pool => new JsonObject
            {
                ["apiVersion"] = CpctlApiGroup.Current,
                ["kind"] = ResourceTypes.NodePools.Kind,
                ["metadata"] = new JsonObject { ["name"] = pool.Key },
                ["spec"] = pool.Value.DeepClone(),
            }),
            .. changes.ConfigMaps,
            .. manifests.Select(map => JsonSerializer.SerializeToNode(map, ApiJson.Default.ConfigMap)),
        ];
        return string.Join("---\n", objects.Select(Yaml.Write));
    }

    private static CpctlException Lacks(string path, string what, string remedy) =>
        new(ExitCode.BadInput, $"{path} can't be applied", $"it has no {what}", remedy);

    private IEnumerable<ConfigProblem> BadManifests()
    {
        foreach (var (index, source) in (Hosts.Manifests ?? []).Index())
        {
            if (source.Problem(Beside) is { } why)
                yield return new($"spec.manifests[{index}]", "can't be used", why, "Correct it.");
        }
    }

    private IEnumerable<ConfigProblem> MissingFiles()
    {
        (string Field, string? Name)[] named =
        [
            ("cpctl", Hosts.Cpctl),
            ("kubelet", KubeletUrl is null ? Hosts.Kubelet : null),
            ("registryCredentials", Hosts.RegistryCredentials),
            .. (Hosts.Images ?? []).Select(image => ("images", (string?)image)),
        ];
        return named
            .Where(one => one.Name is { } name && !File.Exists(Beside(name)) && !(one.Field == "cpctl" && Directory.Exists(Beside(name))))
            .Select(one => new ConfigProblem(
                $"spec.{one.Field}",
                $"names {one.Name}",
                $"there is no file {Beside(one.Name!)}",
                "Correct the path."
            ));
    }
}
