using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.Pki.Import;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Creation;

/// <summary>
/// Collects a bundle's content on a kubeadm control-plane node: its keys, the ControlPlane derived from its files, and the original files,
/// with which kubeadm can restore the cluster too.
/// </summary>
internal sealed class KubeadmBackupCollector
{
    private readonly KubeadmNode _node;
    private readonly Uri? _endpoint;
    private readonly ImportedClusterKeys _pki;
    private readonly string? _encryptionFile;
    private readonly ImportedEncryptionKeys _encryption;
    private readonly SpecFromKubeadmNode _derived;
    private readonly TimeProvider _time;
    private JsonObject _fields;

    private KubeadmBackupCollector(KubeadmNode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        _endpoint = node.ReadEndpoint() ?? node.ApiUrl;
        _derived = SpecFromKubeadmNode.Of(node, _endpoint);
        _fields = _derived.Fields;
        _pki = node.ReadKeys(keepsEtcd: false, time);
        _encryptionFile = ApiServerEncryptionConfig.FileOf(node.Paths, node.ApiServer!);
        _encryption = ApiServerEncryptionConfig.Read(node.Paths, node.ApiServer!);
    }

    public string EtcdDataDirectory => _node.EtcdDataDirectory;

    public IReadOnlyList<string> LeftOut =>
        _node.HasExternalEtcd ? [.. _derived.LeftOut, "the settings of etcd: it runs on other machines"] : _derived.LeftOut;

    /// <summary>Why <c>cpctl restore</c> would refuse the bundle; known once <see cref="Content"/> has run.</summary>
    public IReadOnlyList<string> Obstacles { get; private set; } = [];

    /// <exception cref="CpctlException">Exit code 3: the node lacks keys or manifests that a bundle needs.</exception>
    public static KubeadmBackupCollector Read(KubeadmNode node, TimeProvider time)
    {
        try
        {
            var backup = new KubeadmBackupCollector(node, time);
            return backup._pki.Problems.Count == 0 ? backup : throw Refusal(string.Join('\n', backup._pki.Problems));
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException or CryptographicException or FormatException)
        {
            throw Refusal(e.Message);
        }
    }

    /// <summary>Chooses the etcd image for restoring this backup, if the node runs etcd as a systemd service and so has no image.</summary>
    /// <param name="adopted">The spec with which cpctl adopts the cluster; its etcd image wins. Null outside an adoption.</param>
    public async Task ChooseEtcdImageAsync(ControlPlaneSpec? adopted, CancellationToken cancellationToken) =>
        _fields =
            adopted is null || _node.EtcdService is null
                ? await SystemdEtcdMember.WithLoadedImageAsync(_node, _fields, _time, cancellationToken)
                : SpecPatch.Merge(
                    _fields,
                    new JsonObject
                    {
                        ["etcd"] = new JsonObject { ["version"] = adopted.EtcdVersion },
                        ["images"] = new JsonObject { ["etcd"] = Images.Etcd(adopted) },
                    }
                );

    /// <summary>Chooses the bundle's files other than the snapshot, and generates those that a kubeadm node does not have.</summary>
    /// <param name="staging">A directory that only root can read.</param>
    /// <exception cref="InvalidDataException">A value in the snapshot can't be read.</exception>
    public BundleContent Content(
        IByteSource snapshot,
        DatabaseReport database,
        ClusterView view,
        string staging,
        CancellationToken cancellationToken
    )
    {
        var fields = _node.HasExternalEtcd ? WithEtcdOf(view) : _fields;
        var problems = ConfigFile.ForeignClusterProblems(fields);
        var spec = problems.Count == 0 ? ConfigFile.ForeignCluster(fields, BundleLayout.ControlPlane).Spec : null;
        var prefix = _node.ApiServer!.Flag("etcd-prefix") ?? EtcdPrefix.Default;

        // Ignore the kubeadm-config ConfigMap, because the static pod manifests take precedence where the two differ.
        var facts = ForeignSnapshotContent.Read(snapshot, prefix, _encryption.Keys, cancellationToken) with { Kubeadm = null };
        Obstacles = spec is null
            ? [.. problems.Select(problem => problem.ToString())]
            : ForeignConfigurationCheck.Problems(facts, database.WrittenFor, spec, "the node's manifests", _encryptionFile);

        var endpoint = $"{_endpoint?.Host}:{_endpoint?.Port}";
        var settings = spec is null ? new PkiSettings { Endpoint = endpoint } : PkiSettings.From(spec, endpoint);
        var signers = _pki.ToSigners(facts.SecretKeys, settings, _time);
        return new BundleContent(
            new BundleClusterIdentity(signers.ClusterId, endpoint, MemberId.ToText(view.ClusterId), _node.Name, Revision: null),
            signers,
            [
                Staged(BundleLayout.Signers, signers.ToJson()),
                Staged(BundleLayout.ControlPlane, Encoding.UTF8.GetBytes(Yaml.Write(ClusterConfigReader.Document(fields)))),
                .. _encryptionFile is null ? [] : new[] { new BundleInputFile(BundleLayout.EncryptionConfig, _encryptionFile) },
                .. Originals().Select(file => new BundleInputFile(BundleLayout.Kubeadm + _node.Paths.OnNode(file).TrimStart('/'), file)),
            ]
        )
        {
            Kubeadm = new KubeadmBackupMetadata(LeftOut),
        };

        BundleInputFile Staged(string name, byte[] content)
        {
            AtomicFile.Write(Path.Combine(staging, name), content, FileModes.Secret);
            return new(name, Path.Combine(staging, name));
        }
    }

    /// <summary>Lists kubeadm's files and those that component flags name. Skips tmp, where `kubeadm upgrade` leaves old copies.</summary>
    public IEnumerable<string> Originals()
    {
        var paths = _node.Paths;
        var below = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.None,
            MaxRecursionDepth = 8,
        };
        string[] files =
        [
            .. new[] { paths.KubernetesDirectory, _node.PkiDirectory }.SelectMany(directory =>
                Directory.EnumerateFiles(directory, "*", below)
            ),
            paths.KubeletConfigFile,
            Path.Combine(paths.KubeletDirectory, "instance-config.yaml"),
            .. KubeadmNode.KubeletFlagFiles(paths),
            _node.EtcdAuthority.Key,
            .. from pod in _node.Manifests.Select(manifest => manifest.Pod).Append(_node.EtcdService?.Pod).OfType<ComponentPod>()
            from flag in pod.Flags
            where pod.Component is not null && flag.Key is not ("audit-log-path" or "log-file" or "log-outputs")
            let file = pod.HostFile(flag.Key)
            where file is not null
            select paths.At(file),
        ];
        var old = Path.Combine(paths.KubernetesDirectory, "tmp/");
        return files
            .Select(Path.GetFullPath)
            .Where(file => !file.StartsWith(old, StringComparison.Ordinal) && StaticPodManifestFile.IsConfiguration(file))
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);
    }

    /// <summary>Returns the spec's fields plus the external etcd members' highest version, unless that makes the spec invalid.</summary>
    private JsonObject WithEtcdOf(ClusterView view)
    {
        var version = view.Members.Select(member => ReleaseVersion.TryParse(member.Status?.Version)).Max();
        var fields = SpecPatch.Merge(_derived.Fields, new JsonObject { ["etcd"] = new JsonObject { ["version"] = $"{version}-0" } });
        return ConfigFile.ForeignClusterProblems(fields).Count == 0 ? fields : _derived.Fields;
    }

    private static CpctlException Refusal(string why) =>
        new(
            ExitCode.Refused,
            "a bundle can't be made of this cluster of kubeadm",
            why,
            "Correct this if you can; `cpctl doctor` may name a remedy. "
                + "Until then, keep a snapshot from `etcdctl snapshot save` and a copy of /etc/kubernetes."
        );
}
