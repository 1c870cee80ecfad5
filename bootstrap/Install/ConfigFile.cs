using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Bootstrap.Install;

/// <summary>Reads the user's configuration file and reports all of its problems at once.</summary>
public static class ConfigFile
{
    public const string StandardInput = "-";

    /// <exception cref="CpctlException">Exit code 2: the file is missing, or has problems, each with its path and line.</exception>
    public static async Task<ControlPlane> ReadAsync(string file, CancellationToken cancellationToken) =>
        (await ReadAsync(file, RunProblems, cancellationToken)).ControlPlane;

    /// <summary>Reads and validates the configuration of a new cluster.</summary>
    /// <exception cref="CpctlException">Exit code 2: the file is missing or invalid.</exception>
    public static async Task<ControlPlane> ReadNewClusterAsync(string file, CancellationToken cancellationToken) =>
        (await ValidateAsync(file, cancellationToken)).ControlPlane;

    /// <summary>Like <see cref="ReadNewClusterAsync"/>, but also returns non-fatal remarks about the configuration.</summary>
    /// <exception cref="CpctlException">Exit code 2: the file is missing or invalid.</exception>
    public static Task<(ControlPlane ControlPlane, IReadOnlyList<ConfigProblem> Notes)> ValidateAsync(
        string file,
        CancellationToken cancellationToken
    ) => ReadAsync(file, spec => [.. RunProblems(spec), .. NewClusterProblems(spec)], cancellationToken);

    /// <summary>Validates the text of a new cluster's configuration file, with the same rules as <see cref="ValidateAsync"/>.</summary>
    internal static IReadOnlyList<ConfigProblem> NewClusterProblems(string text) =>
        ClusterConfigReader.Read(text, StandardInput) switch
        {
            { Value.Spec: { } spec } => [.. RunProblems(spec), .. NewClusterProblems(spec)],
            var result => result.Problems,
        };

    /// <summary>Reads and validates the configuration for a cluster that another tool made and that cpctl takes over.</summary>
    /// <exception cref="CpctlException">Exit code 2: the file is missing or invalid.</exception>
    public static async Task<ControlPlane> ReadForeignClusterAsync(string file, CancellationToken cancellationToken) =>
        (await ReadAsync(file, spec => [.. RunProblems(spec), .. ForeignClusterProblems(spec)], cancellationToken)).ControlPlane;

    /// <summary>Like <see cref="ReadForeignClusterAsync"/>, but validates an in-memory spec instead of a file.</summary>
    /// <param name="source">Names the spec in the error.</param>
    /// <exception cref="CpctlException">Exit code 2: the spec is invalid.</exception>
    public static ControlPlane ForeignCluster(JsonObject spec, string source) =>
        ForeignClusterProblems(spec) is { Count: > 0 } problems
            ? throw Bad(source, problems)
            : ClusterConfigReader.Read(ClusterConfigReader.Document(spec).ToJsonString(), source).Value!;

    /// <summary>The problems that <see cref="ForeignCluster"/> would report.</summary>
    public static IReadOnlyList<ConfigProblem> ForeignClusterProblems(JsonObject spec) =>
        ClusterConfigReader.Read(ClusterConfigReader.Document(spec).ToJsonString(), StandardInput) switch
        {
            { Value.Spec: { } valid } => [.. RunProblems(valid), .. ForeignClusterProblems(valid)],
            var result => [.. result.Problems.Select(problem => problem with { File = null, Position = null })],
        };

    /// <summary>
    /// Reads the objects in a configuration file without filling in defaults, so that they can be merged over a running cluster's objects.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 2, as for <see cref="ReadAsync(string, CancellationToken)"/>.</exception>
    public static async Task<KubectlManifestFile> ReadChangesAsync(string file, CancellationToken cancellationToken)
    {
        var changes = KubectlManifestFile.Read(await ReadTextAsync(file, cancellationToken), file);
        return changes.Problems.Count == 0 ? changes : throw Bad(file, changes.Problems);
    }

    /// <exception cref="CpctlException">Exit code 2: the file is missing or is not a patch of a spec.</exception>
    public static async Task<SpecPatch> ReadPatchAsync(string file, CancellationToken cancellationToken) =>
        SpecPatch.Read(await ReadTextAsync(file, cancellationToken), file);

    /// <summary>Converts the cpctl objects in a YAML file to the current API version and leaves other objects unchanged.</summary>
    /// <exception cref="CpctlException">Exit code 2: the file is missing or is not YAML.</exception>
    public static async Task<(string Text, int Objects)> MigrateAsync(string file, CancellationToken cancellationToken)
    {
        var text = await ReadTextAsync(file, cancellationToken);
        try
        {
            return ApiVersionMigration.Migrate(text);
        }
        catch (YamlFormatException e)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"can't migrate {file}",
                $"line {e.Position.Line}: {e.Message}",
                "Correct this line and run the same command again.",
                e
            );
        }
    }

    /// <summary>
    /// Sets the image of the agent and the operator, then parses the configuration again so that the schema validates the name.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 2: the image name is invalid.</exception>
    public static ControlPlane WithImage(ControlPlane controlPlane, string image)
    {
        var changed = controlPlane with { Spec = controlPlane.Spec with { Images = controlPlane.Spec.Images with { Cpctl = image } } };
        var result = ClusterConfigReader.Read(JsonSerializer.Serialize(changed, ApiJson.Default.ControlPlane), "--image");
        return result.Value ?? throw Bad("--image", result.Problems);
    }

    /// <summary>Rejects settings and versions that pass the schema but that no control plane can run with.</summary>
    /// <exception cref="CpctlException">Exit code 2: the configuration can't run. The error lists every problem.</exception>
    public static ControlPlane RequireRunnable(ControlPlane controlPlane, string source)
    {
        var problems = RunProblems(controlPlane.Spec);
        return problems.Count == 0 ? controlPlane : throw Bad(source, problems);
    }

    /// <summary>Rejects a custom etcd prefix for a new cluster. Only a cluster imported from another tool may have one.</summary>
    internal static IReadOnlyList<ConfigProblem> NewClusterProblems(ControlPlaneSpec spec) =>
        EtcdPrefix.Of(spec) is EtcdPrefix.Default
            ? []
            :
            [
                new ConfigProblem(
                    "spec.apiServer.extraArgs.etcd-prefix",
                    $"a new cluster can't store its objects under {EtcdPrefix.Of(spec)} in etcd",
                    $"cpctl looks for them under {EtcdPrefix.Default}: "
                        + "it could not restore the cluster's backups, nor recover a lost quorum",
                    "Remove this flag."
                ),
            ];

    /// <summary>
    /// Rejects extraFilesFrom in the configuration for a cluster imported from another tool. That field names Secrets and ConfigMaps, which
    /// can't be read when the first components start, because no API server runs yet.
    /// </summary>
    internal static IReadOnlyList<ConfigProblem> ForeignClusterProblems(ControlPlaneSpec spec) =>
        [
            .. FileSourceReader
                .UsedBy(spec)
                .Select(used => new ConfigProblem(
                    $"spec.{used.Field}.extraFilesFrom",
                    "a restored cluster can't begin with files from new Secrets or ConfigMaps",
                    $"{used.Component} starts before these objects exist",
                    "Remove it here, and flags that need the files. "
                        + "When the cluster runs, create the objects in namespace cpctl-system, then set both with kubectl."
                )),
        ];

    private static IReadOnlyList<ConfigProblem> RunProblems(ControlPlaneSpec spec) => SpecRules.Check(spec, running: [], kubelets: []);

    private static async Task<(ControlPlane ControlPlane, IReadOnlyList<ConfigProblem> Notes)> ReadAsync(
        string file,
        Func<ControlPlaneSpec, IReadOnlyList<ConfigProblem>> check,
        CancellationToken cancellationToken
    )
    {
        var result = ClusterConfigReader.Read(await ReadTextAsync(file, cancellationToken), file);
        if (result.Value is not { } controlPlane)
            throw Bad(file, result.Problems);
        var problems = check(controlPlane.Spec);
        return problems.Count == 0
            ? (controlPlane, [.. result.Notes, .. ControlPlaneRules.Notes(controlPlane.Spec).Select(result.Locate)])
            : throw Bad(file, [.. problems.Select(result.Locate)]);
    }

    public static CpctlException Bad(string source, IReadOnlyList<ConfigProblem> problems) =>
        new(
            ExitCode.BadInput,
            $"{source} has {(problems.Count == 1 ? "1 problem" : $"{problems.Count} problems")}",
            string.Join('\n', problems.Select(problem => problem.ToString())),
            "Correct it and run the same command again. Nothing was changed. The configuration reference lists every field."
        );

    private static async Task<string> ReadTextAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return await File.ReadAllTextAsync(file == StandardInput ? "/dev/stdin" : file, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(ExitCode.BadInput, $"can't read the configuration {file}", e.Message, "Specify a readable file.", e);
        }
    }
}
