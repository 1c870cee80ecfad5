using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Pki.Joining;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Reads the Secrets and ConfigMaps that components get files from. Static pods cannot refer to them: their content travels in the
/// revision.
/// </summary>
public static class FileSources
{
    /// <summary>The files, and what is wrong with them. A spec that names no object costs no request.</summary>
    /// <exception cref="KubernetesApiException">The API server refuses to show one.</exception>
    public static async Task<SourcedFiles> ReadAsync(IKubernetesClient client, ControlPlaneSpec spec, CancellationToken cancellationToken)
    {
        var objects = new Dictionary<FileSource, IReadOnlyDictionary<string, byte[]>?>();
        foreach (var source in In(spec))
        {
            objects[source] = source.Secret is { } secret
                ? OfSecret(await client.TryGetAsync(ResourceTypes.Secrets, ClusterNames.SystemNamespace, secret, cancellationToken))
                : OfConfigMap(
                    await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterNames.SystemNamespace, source.ConfigMap!, cancellationToken)
                );
        }

        return SourcedFiles.Of(spec, objects);
    }

    /// <summary>The same with the objects of a cluster that has no API yet.</summary>
    public static SourcedFiles Of(ControlPlaneSpec spec, IReadOnlyList<Secret> secrets, IReadOnlyList<ConfigMap> configMaps) =>
        SourcedFiles.Of(
            spec,
            In(spec)
                .ToDictionary(
                    source => source,
                    source =>
                        source.Secret is { } secret
                            ? OfSecret(secrets.FirstOrDefault(one => one.Metadata.Name == secret))
                            : OfConfigMap(configMaps.FirstOrDefault(one => one.Metadata.Name == source.ConfigMap))
                )
        );

    /// <summary>The files that a revision has from objects: for a cluster whose objects no API serves yet.</summary>
    public static IReadOnlyList<RevisionFile> OfRevision(Revision revision, ControlPlaneSpec spec)
    {
        var components = ComponentExtras
            .Of(spec)
            .Where(one => one.Spec.ExtraFilesFrom.Count > 0)
            .ToDictionary(one => one.Component, one => one.Spec, StringComparer.Ordinal);
        return
        [
            .. revision.Content.Files.Where(file =>
                ComponentExtras.IsFile(file.Path)
                && components.TryGetValue(file.Component, out var component)
                && !component.ExtraFiles.ContainsKey(Path.GetFileName(file.Path))
            ),
        ];
    }

    /// <summary>Components that get files from objects, each with its field in the spec.</summary>
    public static IReadOnlyList<(string Component, string Field)> UsedBy(ControlPlaneSpec spec) =>
        [.. ComponentExtras.Of(spec).Where(one => one.Spec.ExtraFilesFrom.Count > 0).Select(one => (one.Component, one.Field))];

    /// <summary>Each object once. Entries that name none, or two, are refused elsewhere.</summary>
    internal static IReadOnlyList<FileSource> In(ControlPlaneSpec spec) =>
        [
            .. ComponentExtras
                .Of(spec)
                .SelectMany(one => one.Spec.ExtraFilesFrom)
                .Where(source => (source.Secret is null) != (source.ConfigMap is null))
                .Distinct(),
        ];

    private static IReadOnlyDictionary<string, byte[]>? OfSecret(Secret? secret) =>
        secret is null ? null : secret.Data ?? new Dictionary<string, byte[]>();

    private static Dictionary<string, byte[]>? OfConfigMap(ConfigMap? map) =>
        map is null
            ? null
            : (map.Data ?? new Dictionary<string, string>())
                .Select(file => KeyValuePair.Create(file.Key, Encoding.UTF8.GetBytes(file.Value)))
                .Concat(map.BinaryData ?? new Dictionary<string, byte[]>())
                .ToDictionary(StringComparer.Ordinal);
}
