using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.ExtraFiles;

/// <summary>The files that components get from Secrets and ConfigMaps.</summary>
/// <param name="Files">The files as they are stored in a revision.</param>
/// <param name="Problems">
/// Why no revision can be created. Messages name objects and keys but never content, because the status is widely readable.
/// </param>
public sealed record SourcedFiles(IReadOnlyList<RevisionFile> Files, IReadOnlyList<ConfigProblem> Problems)
{
    /// <summary>The limit for all files together: a revision is one Secret, which holds at most 1 MiB of compressed data.</summary>
    internal const int MostBytes = 512 * 1024;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static SourcedFiles None { get; } = new([], []);

    /// <param name="spec">The spec that names the Secrets and ConfigMaps.</param>
    /// <param name="objects">Keys and content of each object that the spec names; null for one that does not exist.</param>
    internal static SourcedFiles Of(
        ControlPlaneSpec spec,
        IReadOnlyDictionary<ExtraFilesSource, IReadOnlyDictionary<string, byte[]>?> objects
    )
    {
        if (objects.Count == 0)
            return None;
        var (files, problems) = (new List<RevisionFile>(), new List<ConfigProblem>());
        foreach (var (component, field, settings) in ComponentExtrasRenderer.Of(spec))
        {
            var taken = settings.ExtraFiles.Keys.ToDictionary(name => name, _ => $"spec.{field}.extraFiles", StringComparer.Ordinal);
            var before = problems.Count;
            foreach (var (index, source) in settings.ExtraFilesFrom.Index())
            {
                if (!objects.TryGetValue(source, out var content))
                    continue;
                var (path, name) = ($"spec.{field}.extraFilesFrom[{index}]", NameOf(source));
                problems.AddRange(ObjectProblems(path, name, component, content));
                foreach (
                    var (key, bytes) in (content ?? new Dictionary<string, byte[]>()).OrderBy(file => file.Key, StringComparer.Ordinal)
                )
                {
                    if (KeyProblem(path, name, key, bytes, taken) is { } problem)
                        problems.Add(problem);
                    else
                        files.Add(ComponentExtrasRenderer.File(component, key, Strict.GetString(bytes)));
                    taken.TryAdd(key, name);
                }
            }

            if (problems.Count == before && settings.ExtraFilesFrom.Count > 0)
                problems.AddRange(MissingFiles(field, settings, taken));
        }

        problems.AddRange(SizeProblem(files));
        return new(files, problems);
    }

    private static string NameOf(ExtraFilesSource source) =>
        source.Secret is { } secret
            ? $"Secret {WellKnownNames.SystemNamespace}/{secret}"
            : $"ConfigMap {WellKnownNames.SystemNamespace}/{source.ConfigMap}";

    private static IEnumerable<ConfigProblem> ObjectProblems(
        string path,
        string name,
        string component,
        IReadOnlyDictionary<string, byte[]>? content
    )
    {
        if (content is not { Count: > 0 })
        {
            yield return new(
                path,
                $"{name} {(content is null ? "does not exist" : "contains no files")}",
                $"{component} gets files from it. Nodes keep the files that they have, and get no other change meanwhile",
                content is null ? "Create it, or remove this entry." : "Add a key for each file, or remove this entry."
            );
        }
    }

    private static ConfigProblem? KeyProblem(string path, string name, string key, byte[] bytes, Dictionary<string, string> taken)
    {
        var what = $"key {key} of {name}";
        if (!ComponentSpec.IsFileName(key))
        {
            return new(
                path,
                $"{what} can't be the name of a file",
                "names have at most 200 characters and do not begin with a dot",
                "Rename the key."
            );
        }
        if (taken.TryGetValue(key, out var other))
            return new(path, $"{what} is also in {other}", "the component sees all files in one directory", "Rename one of them.");
        try
        {
            return NodePlaceholders.Unknown(Strict.GetString(bytes)) is null
                ? null
                : new(
                    path,
                    $"{what} contains text in double braces that cpctl does not know",
                    "text in double braces stands for a value of the node",
                    $"Use only {string.Join(", ", NodePlaceholders.All)}, or write it without double braces."
                );
        }
        catch (DecoderFallbackException)
        {
            return new(
                path,
                $"{what} is not UTF-8 text",
                "a revision holds text only",
                "Encode it as text, such as PEM. Or put the file on the nodes and use extraVolumes."
            );
        }
    }

    /// <summary>Reports flags that refer to a file that no source provides; the component would not start.</summary>
    private static IEnumerable<ConfigProblem> MissingFiles(string field, ComponentSpec settings, Dictionary<string, string> taken) =>
        from flag in settings.ExtraArgs
        where Path.GetDirectoryName(flag.Value) == ComponentSpec.FilesDirectory
        let name = Path.GetFileName(flag.Value)
        where ComponentSpec.IsFileName(name) && !taken.ContainsKey(name)
        select new ConfigProblem(
            $"spec.{field}.extraArgs.{flag.Key}",
            $"{flag.Value} does not exist",
            $"neither spec.{field}.extraFiles nor an object in spec.{field}.extraFilesFrom has the key {name}",
            "Add the key, or correct the path."
        );

    private static IEnumerable<ConfigProblem> SizeProblem(IReadOnlyList<RevisionFile> files)
    {
        var size = files.Sum(file => Encoding.UTF8.GetByteCount(file.Text));
        if (size > MostBytes)
        {
            yield return new(
                "spec",
                $"the files from all extraFilesFrom have {size} bytes, and {MostBytes} are possible",
                "they are part of the revision, which is one Secret",
                "Put large files on the nodes and use extraVolumes."
            );
        }
    }
}
