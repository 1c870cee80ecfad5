using System.Globalization;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Registries;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Bootstrap.Members;

/// <summary>
/// Facts about the control plane, read from an etcd snapshot. etcd stores custom resources as JSON; Secrets are encrypted and are not
/// decoded.
/// </summary>
/// <param name="ControlPlane">ControlPlane/cluster with its <see cref="EffectiveSpec"/>. An update that had not finished rolling out is
/// ignored, because it is no safe starting point.</param>
/// <param name="Nodes">Every ControlPlaneNode.</param>
/// <param name="LatestRevision">The number of the newest static pod revision, each of which is stored in a Secret; 0 if none.</param>
public sealed record ControlPlaneInSnapshot(ControlPlane ControlPlane, IReadOnlyList<ControlPlaneNode> Nodes, long LatestRevision)
{
    /// <summary>The etcd key of the Secret with registry credentials (<see cref="RegistryCredentials"/>).</summary>
    public const string RegistryCredentialsKey = $"{WellKnownEtcdKeys.Secrets}{RevisionSecret.Namespace}/{RegistryCredentialsSecret.Name}";

    /// <summary>The Secret with registry credentials, still encrypted as etcd stores it; null when there is none.</summary>
    public ReadOnlyMemory<byte>? RegistryCredentials { get; init; }

    /// <summary>
    /// The ControlPlane's spec as its user wrote it. It lacks the versions and images that an automatic update has applied. Its API
    /// endpoint is the one that the user requested, which may not be in use yet.
    /// </summary>
    public ControlPlaneSpec WrittenSpec { get; init; } = ControlPlane.Spec;

    /// <summary>Whether a new spec.version was still blocked by its upgrade rehearsal. If so, both specs have the old version.</summary>
    public bool WasHeld { get; init; }

    /// <summary>The number of current etcd keys in the snapshot, and the total size of their keys and values.</summary>
    public (long Keys, long Bytes) Live { get; init; }

    /// <summary>
    /// The epoch (count of bootstraps, restores and recoveries) of the snapshot's cluster; a restored cluster gets the next one.
    /// </summary>
    public long Epoch => ControlPlane.Status?.Etcd?.Epoch ?? 1;

    /// <summary>
    /// The control-plane nodes in the snapshot. A restore removes them, because their etcd members and components are lost.
    /// </summary>
    public IReadOnlyList<ControlPlaneNode> ControlPlaneNodes => [.. Nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane)];

    public IReadOnlyList<ControlPlaneNode> Workers => [.. Nodes.Where(node => node.Spec.Role != NodeRoles.ControlPlane)];

    /// <exception cref="InvalidDataException">The snapshot is damaged, or cpctl did not create its cluster.</exception>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public static ControlPlaneInSnapshot Read(IByteSource snapshot, CancellationToken cancellationToken) =>
        Read(snapshot, null, cancellationToken);

    /// <param name="also">An extra visitor for each etcd key, so that the caller needs no second pass over the snapshot.</param>
    public static ControlPlaneInSnapshot Read(IByteSource snapshot, KeyVisitor? also, CancellationToken cancellationToken)
    {
        var seen = new SnapshotObjectCollector();
        SnapshotKeyReader.Visit(snapshot, new KeyVisitor(seen.Add) + also, cancellationToken);
        return seen.ToFacts();
    }

    /// <summary>Reads the facts about the control plane from the keys and values of a running etcd, instead of a snapshot.</summary>
    /// <param name="values">Values by etcd key; unrelated keys are ignored.</param>
    /// <exception cref="InvalidDataException">cpctl did not create this cluster.</exception>
    public static ControlPlaneInSnapshot Of(IEnumerable<KeyValuePair<string, byte[]>> values)
    {
        var seen = new SnapshotObjectCollector();
        foreach (var (key, value) in values)
            seen.Add(Encoding.UTF8.GetBytes(key), value);
        return seen.ToFacts();
    }

    /// <summary>Sets an upgrade trial back to Running if its commit had not reached every node, as in the pre-commit backup.</summary>
    private static ControlPlane BeforeCommit(ControlPlane stored) =>
        stored.Status is { Upgrade: { Trial: { Phase: TrialPhases.Committing } trial } upgrade } status && status.Version == trial.From
            ? stored with
            {
                Status = status with { Upgrade = upgrade with { Trial = trial with { Phase = TrialPhases.Running, Message = null } } },
            }
            : stored;

    /// <summary>Reverts a new spec.version that no node has run because its upgrade rehearsal blocked it; null if there is none.</summary>
    private static ControlPlane? BeforeHeldEdit(ControlPlane stored)
    {
        var spec = stored.Spec;
        if (stored.Status is not { Version: { } ran } status || RehearsalHold.HeldVersion(stored) != spec.Version)
            return null;
        var before = UpgradeTrialVersions.Before(spec, ran, (spec with { Version = ran }).EtcdVersion);
        return stored with { Spec = before with { Etcd = spec.Etcd }, Status = status with { Upgrade = null } };
    }

    private sealed class SnapshotObjectCollector
    {
        private readonly List<ControlPlaneNode> _nodes = [];
        private ControlPlane? _controlPlane;
        private ControlPlane? _beforeEdit;
        private long _revision;
        private (long Keys, long Bytes) _live;
        private ReadOnlyMemory<byte>? _credentials;

        public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            _live = (_live.Keys + 1, _live.Bytes + key.Length + value.Length);
            if (WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ControlPlane))
            {
                _controlPlane = Parse(key, value, ApiJson.Default.ControlPlane);
                _beforeEdit = BeforeHeldEdit(_controlPlane);
            }
            else if (WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.ControlPlaneNodes))
            {
                _nodes.Add(Parse(key, value, ApiJson.Default.ControlPlaneNode));
            }
            else if (WellKnownEtcdKeys.Is(key, RegistryCredentialsKey))
            {
                _credentials = value.ToArray();
            }
            else if (
                WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.Revisions)
                && long.TryParse(
                    Encoding.UTF8.GetString(key[WellKnownEtcdKeys.Revisions.Length..]),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var number
                )
            )
            {
                _revision = Math.Max(_revision, number);
            }
        }

        public ControlPlaneInSnapshot ToFacts() =>
            _controlPlane is null
                ? throw new InvalidDataException("there is no ControlPlane object in it: cpctl did not create this cluster")
                : new ControlPlaneInSnapshot(
                    EffectiveSpec.Proven(_beforeEdit ?? BeforeCommit(_controlPlane)).WithEndpointInUse(),
                    [.. _nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)],
                    _revision
                )
                {
                    RegistryCredentials = _credentials,
                    WrittenSpec = (_beforeEdit ?? _controlPlane).Spec,
                    WasHeld = _beforeEdit is not null,
                    Live = _live,
                };
    }

    private static T Parse<T>(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type
    )
    {
        try
        {
            return NullItems.Reject(JsonSerializer.Deserialize(value, type), type) ?? throw new JsonException("it is empty");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{Encoding.UTF8.GetString(key)} can't be read: {e.Message}", e);
        }
    }
}
