using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Install;

/// <summary>Reads Secrets and ConfigMaps from manifests written for kubectl. Error messages never quote their data.</summary>
internal static class ExtraFileReader
{
    /// <exception cref="CpctlException">Exit code 2: a file is missing or contains other kinds of objects. Lists all problems at
    /// once.</exception>
    public static async Task<ExtraFileSources> ReadAsync(IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        var (secrets, maps, problems) = (new List<Secret>(), new List<ConfigMap>(), new List<string>());
        foreach (var file in files)
        {
            try
            {
                var text = await File.ReadAllTextAsync(file, cancellationToken);
                foreach (var document in KubectlDocumentReader.Documents(text).SelectMany(KubectlDocumentReader.Objects))
                {
                    switch ((string?)document?["apiVersion"], (string?)document?["kind"])
                    {
                        case ("v1", "Secret"):
                            secrets.Add(Complete(document.Deserialize(ApiJson.Default.Secret)!));
                            break;
                        case ("v1", "ConfigMap"):
                            var map = document.Deserialize(ApiJson.Default.ConfigMap)!;
                            maps.Add(map with { Metadata = Named(map.Metadata) });
                            break;
                        default:
                            throw new FormatException("it contains something else than Secrets and ConfigMaps");
                    }
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
            {
                problems.Add($"{file}: {e.Message}");
            }
            catch (YamlFormatException e)
            {
                problems.Add($"{file}: it is not valid YAML with Secrets and ConfigMaps (line {e.Position.Line})");
            }
            catch (Exception e) when (e is JsonException or InvalidOperationException)
            {
                problems.Add($"{file}: it is not valid YAML with Secrets and ConfigMaps");
            }
        }

        problems.AddRange(
            from one in secrets.Concat<IKubeObject>(maps).GroupBy(one => $"{one.Kind} {one.Metadata.Name}", StringComparer.Ordinal)
            where one.Count() > 1
            select $"{one.Key} is given {one.Count()} times"
        );
        return problems.Count == 0
            ? new ExtraFileSources(secrets, maps)
            : throw new CpctlException(
                ExitCode.BadInput,
                "these Secrets and ConfigMaps can't be read",
                string.Join('\n', problems),
                "Correct the files given with --objects and run the same command again. Nothing was changed."
            );
    }

    /// <summary>Merges stringData into data, as the API server does, and sets the namespace.</summary>
    private static Secret Complete(Secret secret)
    {
        var data = new Dictionary<string, byte[]>(secret.Data ?? new Dictionary<string, byte[]>(), StringComparer.Ordinal);
        foreach (var (key, text) in secret.StringData ?? new Dictionary<string, string>())
            data[key] = Encoding.UTF8.GetBytes(text);
        return secret with { Metadata = Named(secret.Metadata), Data = data, StringData = null };
    }

    private static ObjectMeta Named(ObjectMeta metadata) =>
        metadata switch
        {
            { Name: null or "" } => throw new FormatException("an object has no metadata.name"),
            { Namespace: null or "" or WellKnownNames.SystemNamespace } => metadata with { Namespace = WellKnownNames.SystemNamespace },
            _ => throw new FormatException(
                $"{metadata.Name} is in namespace {metadata.Namespace}; "
                    + $"components get files only from namespace {WellKnownNames.SystemNamespace}"
            ),
        };
}
