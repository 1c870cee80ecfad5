using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Decides which etcd keys are changed or dropped in the restore of a cluster that cpctl did not create. Pure.</summary>
internal sealed class ForeignEtcdKeyEditor(ForeignSnapshotContent facts, EtcdPrefixMapper places, EtcdValueDecryptor decryptor)
{
    private const string Mirror = "kubernetes.io/config.mirror";

    private readonly HashSet<string> _lost = [.. facts.ControlPlaneNodes.Select(node => node.Name)];

    /// <exception cref="InvalidDataException">A value can't be read.</exception>
    public RestoreKeyAction Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (places.Normal(key) is not { } place)
            return RestoreKeyAction.Keep;
        if (DroppedEtcdKeys.IsDropped(Encoding.UTF8.GetBytes(place), _lost))
            return RestoreKeyAction.Drop;

        // Decrypt all resources except Secrets, because cpctl's API servers are configured to decrypt only Secrets.
        if (!place.StartsWith(WellKnownEtcdKeys.Secrets, StringComparison.Ordinal) && EncryptionPrefix.Of(value) is { } encrypted)
        {
            return RestoreKeyAction.Replace(
                decryptor.Open(encrypted, key, value).Content ?? throw new InvalidDataException($"no key opens {place}")
            );
        }

        return place.StartsWith(WellKnownEtcdKeys.Pods, StringComparison.Ordinal) && IsOfLostNode(value)
            ? RestoreKeyAction.Drop
            : RestoreKeyAction.Keep;
    }

    /// <summary>Whether this is a mirror pod of an old control-plane node, which no kubelet runs any more.</summary>
    private bool IsOfLostNode(ReadOnlySpan<byte> pod) =>
        _lost.Contains(StoredObjectReader.Text(pod, ObjectFields.NodeOfPod) ?? "")
        && StoredObjectReader.Map(pod, ObjectFields.Annotations).ContainsKey(Mirror);
}
