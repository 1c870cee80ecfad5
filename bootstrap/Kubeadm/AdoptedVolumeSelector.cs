using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// Chooses which volumes of a kubeadm static pod are kept when cpctl adopts it. Volumes for files that move into the spec, such as an audit
/// policy, are dropped.
/// </summary>
internal sealed class AdoptedVolumeSelector(ComponentPod pod)
{
    private const string Pki = "/etc/kubernetes/pki";

    private readonly HashSet<ExtraVolume> _needed = [];

    /// <summary>Marks the volume that holds a file as one to keep, because a flag of the component names that file.</summary>
    /// <returns>The file's path in cpctl's pod; null if it can't be mounted there.</returns>
    public string? Keep(string file)
    {
        if (pod.MountOf(file) is not { } mount)
            return null;

        // Don't keep a PKI volume: cpctl mounts the whole PKI directory into any pod, except etcd's, whose flags name a file in it.
        if (IsPki(mount))
            return pod.Component == ComponentNames.Etcd ? null : file;

        _needed.Add(mount);
        return MountPath(mount) + file[mount.MountPath.Length..];
    }

    /// <summary>
    /// Returns the settings for the kept volumes; call it after <see cref="Keep"/>. Volumes that no flag names are kept too, because they
    /// may hold CAs, plugins or sockets.
    /// </summary>
    public IEnumerable<TranslatedKubeadmSetting> Settings(string field)
    {
        var named = pod.Flags.SelectMany(values => values).Select(pod.MountOf).ToHashSet();
        List<ExtraVolume> kept = [.. pod.Mounts.Where(mount => !IsPki(mount) && (_needed.Contains(mount) || !named.Contains(mount)))];
        JsonArray volumes =
        [
            .. from mount in kept
            where !kept.Exists(outer => Shows(outer, mount))
            select JsonSerializer.SerializeToNode(mount with { MountPath = MountPath(mount) }, ApiJson.Default.ExtraVolume),
        ];
        if (volumes.Count > 0)
            yield return TranslatedKubeadmSetting.Of($"the volumes of {pod.Component}", volumes, field, "extraVolumes");
    }

    /// <summary>Whether the outer volume already exposes the inner volume's files. A spec can't have both, because they overlap.</summary>
    private static bool Shows(ExtraVolume outer, ExtraVolume inner) =>
        MountPath(inner).StartsWith($"{MountPath(outer)}/", StringComparison.Ordinal)
        && inner.HostPath == outer.HostPath + MountPath(inner)[MountPath(outer).Length..]
        && (inner.ReadOnly || !outer.ReadOnly);

    private static bool IsPki(ExtraVolume mount) => mount.HostPath is Pki or $"{Pki}/etcd" && mount.MountPath == mount.HostPath;

    /// <summary>
    /// A volume's mount path in cpctl's pod. A volume below /etc/kubernetes or /var/log moves, because cpctl mounts its own files there.
    /// </summary>
    private static string MountPath(ExtraVolume mount) =>
        mount.MountPath.Split('/') is ["", "etc", "kubernetes", ..] or ["", "var", "log", ..] ? $"/mnt/{mount.Name}" : mount.MountPath;
}
