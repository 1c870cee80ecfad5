using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.ExtraFiles;

/// <summary>
/// Reads the Secrets and ConfigMaps from which components get files. Static pods can't refer to API objects, so their content is copied
/// into the revision.
/// </summary>
public static class FileSourceReader
{
    /// <summary>Fetches the files and reports their problems. No request is made if the spec names no object.</summary>
    /// <exception cref="KubernetesApiException">The API server refuses a request.</exception>
    public static async Task<SourcedFiles> ReadAsync(IKubernetesClient client, ControlPlaneSpec spec, CancellationToken cancellationToken)
    {
        var objects = new Dictionary<ExtraFilesSource, IReadOnlyDictionary<string, byte[]>?>();
        foreach (var source in In(spec))
        {
            objects[source] = source.Secret is { } secret
                ? OfSecret(await client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, secret, cancellationToken))
                : OfConfigMap(
                    await client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, source.ConfigMap!, cancellationToken)
                );
        }

        return SourcedFiles.Of(spec, objects);
    }

    /// <summary>Reads the files from the given objects, for a cluster that has no API yet.</summary>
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

    /// <summary>The files in a revision that came from Secrets and ConfigMaps; used while no API serves those objects.</summary>
    public static IReadOnlyList<RevisionFile> OfRevision(Revision revision, ControlPlaneSpec spec)
    {
        var components = ComponentExtrasRenderer
            .Of(spec)
            .Where(one => one.Spec.ExtraFilesFrom.Count > 0)
            .ToDictionary(one => one.Component, one => one.Spec, StringComparer.Ordinal);
        return
        [
            .. revision.Content.Files.Where(file =>
                ComponentExtrasRenderer.IsFile(file.Path)
                && components.TryGetValue(file.Component, out var component)
                && !component.ExtraFiles.ContainsKey(Path.GetFileName(file.Path))
            ),
        ];
    }

    /// <summary>The components that get files from Secrets or ConfigMaps, each with its field in the spec.</summary>
    public static IReadOnlyList<(string Component, string Field)> UsedBy(ControlPlaneSpec spec) =>
        [.. ComponentExtrasRenderer.Of(spec).Where(one => one.Spec.ExtraFilesFrom.Count > 0).Select(one => (one.Component, one.Field))];

    /// <summary>
    /// The distinct Secrets and ConfigMaps from which the spec takes files. An entry that names both a Secret and a ConfigMap, or neither,
    /// is skipped; validation rejects it.
    /// </summary>
    internal static IReadOnlyList<ExtraFilesSource> In(ControlPlaneSpec spec) =>
        [
            .. ComponentExtrasRenderer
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
