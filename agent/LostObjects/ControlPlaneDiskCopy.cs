using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.LostObjects;

/// <summary>
/// Keeps a copy of the ControlPlane on this node's disk, so that the object can be restored after it was deleted along with its CRD. The
/// file is an API object with its apiVersion. Its modification time records when the object was last seen.
/// </summary>
public sealed class ControlPlaneDiskCopy(NodePaths paths, TimeProvider time)
{
    /// <summary>
    /// The age up to which a copy counts as current. Nodes refresh their copies every 30 s and restore a deleted CRD within a minute, so an
    /// older copy comes from a node that was off or could not reach the API, and may be outdated.
    /// </summary>
    internal static readonly TimeSpan Fresh = TimeSpan.FromMinutes(3);

    internal bool IsFresh => time.GetUtcNow() - new DateTimeOffset(File.GetLastWriteTimeUtc(paths.ControlPlaneFile)) <= Fresh;

    /// <summary>Saves a copy of the ControlPlane on this node's disk. Call it each time the object is read from the API.</summary>
    public void Keep(ControlPlane controlPlane)
    {
        var copy = new ControlPlane
        {
            Metadata = new ObjectMeta
            {
                Name = controlPlane.Metadata.Name,
                Uid = controlPlane.Metadata.Uid,
                Generation = controlPlane.Metadata.Generation,
                CreationTimestamp = controlPlane.Metadata.CreationTimestamp,
                Labels = controlPlane.Metadata.Labels,
                Annotations = controlPlane.Metadata.Annotations?.Where(IsKept).ToDictionary(StringComparer.Ordinal),
            },

            Spec = controlPlane.Spec,
            Status = controlPlane.Status?.Updates?.Target is { } target ? new() { Updates = new() { Target = target } } : null,
        };
        AtomicFile.Write(paths.ControlPlaneFile, JsonSerializer.SerializeToUtf8Bytes(copy, ApiJson.Default.ControlPlane), FileModes.Secret);
        File.SetLastWriteTimeUtc(paths.ControlPlaneFile, time.GetUtcNow().UtcDateTime);
    }

    /// <summary>The ControlPlane as saved on this node's disk; null when there is no copy or it is too old.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public ControlPlane? Recent() => IsFresh ? Last() : null;

    /// <summary>The saved ControlPlane with the versions of its automatic update, however old; null when there is no copy.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public ControlPlane? Last() =>
        AsWritten() is { } saved ? saved with { Spec = EffectiveSpec.WithVersions(saved.Spec, saved.Status?.Updates?.Target) } : null;

    /// <summary>The saved ControlPlane with the user's own spec. The copies of earlier releases have the update's versions.</summary>
    internal ControlPlane? AsWritten() => JsonRecordReader.Load(paths.ControlPlaneFile, ApiJson.Default.ControlPlane);

    /// <summary>
    /// Whether an annotation belongs in the ControlPlane's copy. One-time requests do not, because they must not run again.
    /// </summary>
    private static bool IsKept(KeyValuePair<string, string> annotation) =>
        annotation.Key is not (WellKnownNames.RotateAnnotation or ReplacementClusterInfo.Annotation);
}
