using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Recovery.Restore;

/// <summary>Applies <c>cpctl restore --patch</c> to a backup's spec, and rejects what a restore can't change. Pure.</summary>
public static class RestorePatch
{
    private const string Afterwards = "Remove it from the patch, and change it with kubectl when the cluster runs.";

    /// <summary>
    /// Returns the backup's spec with the user's patch applied. It keeps the API endpoint that the cluster was using, unless the patch sets
    /// one.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 2: the patch is invalid. The message lists every problem.</exception>
    public static ControlPlaneSpec Apply(SpecPatch patch, ControlPlaneInSnapshot facts)
    {
        var before = facts.ControlPlane.Spec;
        var result = patch.ApplyTo(facts.WrittenSpec with { ControlPlaneEndpoint = before.ControlPlaneEndpoint });
        if (result.Value is not { } patched)
            throw Bad(result.Problems);

        // Apply the versions from automatic updates after the patch: their images depend on spec.imageRepository, which it may change.
        var spec = EffectiveSpec.Proven(facts.ControlPlane with { Spec = patched.Spec }).Spec;
        List<ConfigProblem> problems = [.. Unchangeable(patch, before, spec)];

        // Validate as if there were no previous endpoint and no kubelets: the old nodes are gone, so none depends on that endpoint.
        var general = SpecRules.Check(spec, [before with { ControlPlaneEndpoint = null }], kubelets: []);
        problems.AddRange([.. general.ExceptBy(problems.Select(problem => problem.Path), problem => problem.Path, StringComparer.Ordinal)]);
        return problems.Count == 0 ? spec : throw Bad([.. problems.Select(result.Locate)]);
    }

    /// <summary>
    /// Formats one line for each field that the patch changes in the spec. Environment variables and files may hold passwords, so their
    /// values are left out.
    /// </summary>
    public static IEnumerable<string> Differences(ControlPlaneSpec backup, ControlPlaneSpec restored) =>
        Differences(Json(backup), Json(restored));

    /// <inheritdoc cref="Differences(ControlPlaneSpec, ControlPlaneSpec)"/>
    public static IEnumerable<string> Differences(JsonObject backup, JsonObject restored) =>
        from line in ConfigChangesSinceInstall.Find(backup, restored)
        let field = line.Split(": ", 2)[0]
        select field.Split('.') is [_, "extraEnv" or "extraFiles", ..] ? $"spec.{field}: changed" : $"spec.{line}";

    private static IEnumerable<ConfigProblem> Unchangeable(SpecPatch patch, ControlPlaneSpec before, ControlPlaneSpec spec)
    {
        foreach (
            var (field, from, to) in new[]
            {
                ("version", before.Version, spec.Version),
                ("etcd.version", before.EtcdVersion, spec.EtcdVersion),
            }
        )
        {
            if (ReleaseVersion.TryParse(from)?.Minor != ReleaseVersion.TryParse(to)?.Minor)
            {
                yield return new(
                    $"spec.{field}",
                    $"can't change from {from} to {to} in a restore",
                    "the backup's data is in the format of its own minor version",
                    "Keep the minor version, and upgrade when the cluster runs."
                );
            }
        }

        var (old, now) = (Json(before), Json(spec));
        if (!JsonNode.DeepEquals(old["encryption"], now["encryption"]))
        {
            yield return new(
                "spec.encryption",
                "can't change in a restore",
                "the backup's keys decide how its Secrets are read",
                Afterwards
            );
        }

        foreach (var (component, fields) in now)
        {
            if (fields is JsonObject settings && !JsonNode.DeepEquals(settings["extraFilesFrom"], old[component]?["extraFilesFrom"]))
            {
                yield return new(
                    $"spec.{component}.extraFilesFrom",
                    "can't change in a restore",
                    "the component starts with the backup's files, before an API serves Secrets and ConfigMaps",
                    Afterwards
                );
            }
        }

        if (patch.Names("backup.paused") && spec.Backup is { Paused: false })
        {
            yield return new(
                "spec.backup.paused",
                "can't be false in a restore",
                "the old cluster may still write to the same destination",
                "Remove it from the patch, and run `cpctl backup resume` when the cluster runs."
            );
        }
    }

    private static JsonObject Json(ControlPlaneSpec spec) =>
        JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!.AsObject();

    private static CpctlException Bad(IReadOnlyList<ConfigProblem> problems) =>
        new(
            ExitCode.BadInput,
            $"the backup's spec with this patch has {(problems.Count == 1 ? "1 problem" : $"{problems.Count} problems")}",
            string.Join('\n', problems),
            "Correct the patch and run the same command again. Nothing was changed."
        );
}
