using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.ExtraFiles;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The Secrets and ConfigMaps that supply extra files to a new cluster's control-plane components. Bootstrap holds them until an API server
/// is up, and then creates them.
/// </summary>
/// <param name="Secrets">Secrets in the namespace cpctl-system.</param>
/// <param name="ConfigMaps">ConfigMaps in the same namespace as <paramref name="Secrets"/>.</param>
public sealed record ExtraFileSources(IReadOnlyList<Secret> Secrets, IReadOnlyList<ConfigMap> ConfigMaps)
{
    public static ExtraFileSources None { get; } = new([], []);

    public int Count => Secrets.Count + ConfigMaps.Count;

    public SourcedFiles FilesFor(ControlPlaneSpec spec) => FileSourceReader.Of(spec, Secrets, ConfigMaps);

    /// <exception cref="CpctlException">Exit code 2: the spec's extraFilesFrom needs files that these objects don't supply.</exception>
    public void RequireFor(ControlPlaneSpec spec)
    {
        var problems = FilesFor(spec).Problems;
        if (problems.Count == 0)
            return;
        throw new CpctlException(
            ExitCode.BadInput,
            "components can't get their files from Secrets and ConfigMaps",
            string.Join('\n', problems.Select(problem => $"{problem.Path}: {problem.What}")),
            "Specify a file with the Secrets and ConfigMaps that extraFilesFrom names with --objects, and run the same command again. "
                + "Nothing was changed."
        );
    }

    /// <summary>Serializes the Secrets and ConfigMaps as one JSON object, keyed by kind and name.</summary>
    public JsonObject ToJson() =>
        new([
            .. Secrets.Select(one =>
                KeyValuePair.Create($"Secret {one.Metadata.Name}", JsonSerializer.SerializeToNode(one, ApiJson.Default.Secret))
            ),
            .. ConfigMaps.Select(one =>
                KeyValuePair.Create($"ConfigMap {one.Metadata.Name}", JsonSerializer.SerializeToNode(one, ApiJson.Default.ConfigMap))
            ),
        ]);

    /// <exception cref="JsonException">The JSON is not in the format of <see cref="ToJson"/>.</exception>
    public static ExtraFileSources FromJson(JsonNode? json)
    {
        var objects = (json?.AsObject() ?? []).Select(one => one.Value).ToList();
        return new(
            [.. objects.Where(one => (string?)one?["kind"] == "Secret").Select(one => one.Deserialize(ApiJson.Default.Secret)!)],
            [.. objects.Where(one => (string?)one?["kind"] == "ConfigMap").Select(one => one.Deserialize(ApiJson.Default.ConfigMap)!)]
        );
    }
}
