using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Reads the manifest files given to bootstrap, such as a network plugin. Each file becomes a ConfigMap and an entry of spec.manifests.
/// </summary>
public static class ManifestFileLoader
{
    /// <summary>The API server's limit for all data of a ConfigMap.</summary>
    private const int MaxBytes = 1024 * 1024;

    /// <summary>The maximum length of the name of a spec.manifests entry. The name is a label value, so that limit applies.</summary>
    private const int LongestName = 63;

    private const string Prefix = "manifests-";

    /// <exception cref="CpctlException">Exit code 2: a file is missing, too large or contains no manifests. Lists all problems at
    /// once.</exception>
    public static Task<IReadOnlyList<ConfigMap>> ReadAsync(IReadOnlyList<string> files, CancellationToken cancellationToken) =>
        ReadAsync(files, file => file, file => File.ReadAllTextAsync(file, cancellationToken));

    /// <summary>Reads manifests from anywhere, with the same checks as files.</summary>
    /// <param name="fileOf">Returns a source's file name, from which the name of its spec.manifests entry is derived.</param>
    /// <param name="read">Returns a source's text, or throws <see cref="FormatException"/> with the problem.</param>
    public static async Task<IReadOnlyList<ConfigMap>> ReadAsync<T>(
        IReadOnlyList<T> sources,
        Func<T, string> fileOf,
        Func<T, Task<string>> read
    )
    {
        var maps = new List<ConfigMap>();
        var problems = new List<string>();
        foreach (var source in sources)
        {
            try
            {
                maps.Add(ToConfigMap(fileOf(source), await read(source)));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
            {
                problems.Add(e.Message);
            }
        }

        problems.AddRange(
            from set in maps.GroupBy(map => SetOf(map).Name, StringComparer.Ordinal)
            where set.Count() > 1
            select $"{set.Count()} files would become the set {set.Key}, which is named after the file"
        );
        return problems.Count == 0 ? maps : throw Bad(problems);
    }

    /// <summary>
    /// Returns the configuration with a spec.manifests entry added for each ConfigMap. An identical existing entry is not repeated.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 2: a spec.manifests entry of the same name refers to another ConfigMap.</exception>
    public static ControlPlane AddTo(ControlPlane controlPlane, IReadOnlyList<ConfigMap> maps)
    {
        ManifestsReference[] sets = [.. maps.Select(SetOf).Except(controlPlane.Spec.Manifests)];
        var taken = controlPlane
            .Spec.Manifests.Select(entry => entry.Name)
            .Intersect(sets.Select(set => set.Name), StringComparer.Ordinal)
            .ToList();
        return taken.Count == 0
            ? controlPlane with
            {
                Spec = controlPlane.Spec with { Manifests = [.. controlPlane.Spec.Manifests, .. sets] },
            }
            : throw Bad([$"spec.manifests of the configuration has the set {string.Join(", ", taken)} already"]);
    }

    /// <summary>
    /// A message that asks the user to add the generated spec.manifests entries to the configuration file, which cpctl never writes; null
    /// if no manifest files were given.
    /// </summary>
    public static string? Reminder(ControlPlaneSpec spec, IReadOnlyList<ConfigMap> maps) =>
        maps.Count == 0
            ? null
            : "The cluster has the sets of --manifest. If you apply your configuration file later, make sure that its spec has them too:\n"
                + "  manifests:"
                + string.Concat(spec.Manifests.Select(set => $"\n  - {{name: \"{set.Name}\", configMap: \"{set.ConfigMap}\"}}"));

    /// <summary>Returns the configuration without the spec.manifests entries that were added for these ConfigMaps.</summary>
    public static ControlPlane RemoveFrom(ControlPlane controlPlane, IReadOnlyList<ConfigMap> maps)
    {
        var sets = maps.Select(map => SetOf(map).Name).ToHashSet(StringComparer.Ordinal);
        return controlPlane with
        {
            Spec = controlPlane.Spec with { Manifests = [.. controlPlane.Spec.Manifests.Where(entry => !sets.Contains(entry.Name))] },
        };
    }

    internal static ConfigMap ToConfigMap(string file, string text)
    {
        var name = new string([
            .. Path.GetFileNameWithoutExtension(file).ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'),
        ]).Trim('-');
        if (name.Length is 0 or > LongestName)
        {
            throw new FormatException(
                $"{file}: the name of the file becomes the name of the set, which has 1 to {LongestName} letters and digits"
            );
        }
        if (Encoding.UTF8.GetByteCount(text) is var size && size >= MaxBytes)
        {
            throw new FormatException(
                $"{file} has {size} bytes, and a ConfigMap can hold {MaxBytes}; split the file between two documents (---)"
            );
        }
        return ManifestParser.Read(file, text).Count == 0
            ? throw new FormatException($"{file} contains no manifest")
            : new ConfigMap
            {
                Metadata = new ObjectMeta { Name = Prefix + name, Namespace = WellKnownNames.SystemNamespace },
                Data = new Dictionary<string, string>(StringComparer.Ordinal) { [$"{name}.yaml"] = text },
            };
    }

    public static ManifestsReference SetOf(ConfigMap map) =>
        new() { Name = map.Metadata.Name![Prefix.Length..], ConfigMap = map.Metadata.Name };

    private static CpctlException Bad(IReadOnlyList<string> problems) =>
        new(
            ExitCode.BadInput,
            "these manifests can't be applied",
            string.Join('\n', problems),
            "Correct or rename them and run the same command again. Nothing was changed."
        );
}
