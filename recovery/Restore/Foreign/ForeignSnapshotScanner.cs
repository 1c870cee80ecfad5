using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>
/// Gathers <see cref="ForeignSnapshotContent"/> key by key from a snapshot of a cluster that cpctl did not create.
/// </summary>
internal sealed class ForeignSnapshotScanner(EtcdPrefixMapper places, IReadOnlyList<EncryptionKey> keys)
{
    private readonly List<ExternalClusterNode> _nodes = [];
    private readonly SortedDictionary<string, EncryptionKeyUsage> _encrypted = new(StringComparer.Ordinal);
    private readonly HashSet<EncryptionKey> _secretKeys = [];
    private readonly EtcdValueDecryptor _decryptor = new(keys);
    private string? _serviceAddress;
    private KubeadmSettings? _kubeadm;
    private bool _isOfCpctl;

    /// <exception cref="InvalidDataException">A value can't be read.</exception>
    public void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (places.Normal(key) is not { } place)
            return;
        try
        {
            Visit(key, place, value);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{Encoding.UTF8.GetString(key)} can't be read: {e.Message}", e);
        }
    }

    public ForeignSnapshotContent Facts() =>
        new(
            _serviceAddress,
            [.. _nodes.OrderBy(node => node.Name, StringComparer.Ordinal)],
            _kubeadm,
            [.. _encrypted.Values],
            [.. keys.Where(_secretKeys.Contains)],
            _isOfCpctl
        );

    private void Visit(ReadOnlySpan<byte> key, string place, ReadOnlySpan<byte> value)
    {
        var content = value;
        if (EncryptionPrefix.Of(value) is { } encrypted)
        {
            var opened = Open(encrypted, key, place, value);
            if (opened is null)
                return;
            content = opened;
        }

        if (place == WellKnownEtcdKeys.KubernetesService)
        {
            _serviceAddress = StoredObjectReader.Text(content, ObjectFields.ClusterIp);
        }
        else if (place == WellKnownEtcdKeys.ConfigMaps + "kube-system/kubeadm-config")
        {
            _kubeadm = StoredObjectReader.Map(content, ObjectFields.ConfigMapData).TryGetValue("ClusterConfiguration", out var text)
                ? KubeadmSettings.TryParse(text)
                : null;
        }
        else if (place.StartsWith(WellKnownEtcdKeys.Nodes, StringComparison.Ordinal))
        {
            _nodes.Add(
                new ExternalClusterNode(
                    place[WellKnownEtcdKeys.Nodes.Length..],
                    NodeLabels.IsControlPlane(StoredObjectReader.Map(content, ObjectFields.Labels)),
                    StoredObjectReader.Text(content, ObjectFields.KubeletVersion)
                )
            );
        }

        _isOfCpctl |= place == WellKnownEtcdKeys.ControlPlane;
    }

    private byte[]? Open(EncryptionPrefix encrypted, ReadOnlySpan<byte> key, string place, ReadOnlySpan<byte> value)
    {
        var (opened, by) = _decryptor.Open(encrypted, key, value);
        var before = _encrypted.GetValueOrDefault(encrypted.Prefix)
            ?? new EncryptionKeyUsage(encrypted.Prefix, 0, _decryptor.Knows(encrypted), 0);
        _encrypted[encrypted.Prefix] = before with
        {
            Values = before.Values + 1,
            Unreadable = before.Unreadable + (opened is null ? 1 : 0),
        };
        if (by is not null && place.StartsWith(WellKnownEtcdKeys.Secrets, StringComparison.Ordinal))
            _secretKeys.Add(by);
        return opened;
    }
}

/// <summary>What a snapshot says about a cluster that cpctl did not make.</summary>
/// <param name="ServiceAddress">The cluster IP of Service default/kubernetes; null if it is missing.</param>
/// <param name="Nodes">Sorted by name.</param>
/// <param name="Kubeadm">Null if the cluster has no readable kubeadm-config.</param>
/// <param name="Encrypted">One entry per encryption prefix; empty if nothing is encrypted.</param>
/// <param name="SecretKeys">The keys that encrypt Secrets, in the order in which they were given.</param>
/// <param name="IsOfCpctl">Whether the snapshot contains a ControlPlane object.</param>
internal sealed record ForeignSnapshotContent(
    string? ServiceAddress,
    IReadOnlyList<ExternalClusterNode> Nodes,
    KubeadmSettings? Kubeadm,
    IReadOnlyList<EncryptionKeyUsage> Encrypted,
    IReadOnlyList<EncryptionKey> SecretKeys,
    bool IsOfCpctl
)
{
    /// <summary>
    /// The control-plane nodes in the snapshot. A restore removes them, because their etcd members and components are lost.
    /// </summary>
    public IEnumerable<ExternalClusterNode> ControlPlaneNodes => Nodes.Where(node => node.IsControlPlane);

    public IEnumerable<ExternalClusterNode> Workers => Nodes.Where(node => !node.IsControlPlane);

    /// <summary>Marks the restore's target node as a control-plane node, so that an old worker of the same name is removed too.</summary>
    public ForeignSnapshotContent RestoredOn(string? name) =>
        this with
        {
            Nodes = [.. Nodes.Select(node => node.Name == name ? node with { IsControlPlane = true } : node)],
        };

    /// <param name="prefix">kube-apiserver's --etcd-prefix.</param>
    /// <param name="keys">The encryption keys that the user supplied; they are tried on every encrypted value.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public static ForeignSnapshotContent Read(
        IByteSource snapshot,
        string prefix,
        IReadOnlyList<EncryptionKey> keys,
        CancellationToken cancellationToken
    )
    {
        var reading = new ForeignSnapshotScanner(new EtcdPrefixMapper(prefix), keys);
        SnapshotKeyReader.Visit(snapshot, reading.Visit, cancellationToken);
        return reading.Facts();
    }
}

/// <param name="IsControlPlane">Determined by the labels that kubeadm and OpenShift set.</param>
/// <param name="KubeletVersion">The last reported version; null if the kubelet never reported.</param>
internal sealed record ExternalClusterNode(string Name, bool IsControlPlane, string? KubeletVersion);

/// <summary>How many values in an etcd snapshot are encrypted with one encryption key, and whether they can be decrypted.</summary>
/// <param name="Prefix">The prefix of each value, "k8s:enc:PROVIDER:v1:KEY:".</param>
/// <param name="Values">The number of values.</param>
/// <param name="IsKeyKnown">A key of that provider and name was given.</param>
/// <param name="Unreadable">The number of values that no given key decrypts.</param>
internal sealed record EncryptionKeyUsage(string Prefix, int Values, bool IsKeyKnown, int Unreadable);
