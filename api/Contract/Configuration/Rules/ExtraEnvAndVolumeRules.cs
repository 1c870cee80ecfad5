using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Checks that a component's extra environment variables, files and volumes do not conflict with those that cpctl sets.</summary>
internal static class ExtraEnvAndVolumeRules
{
    /// <summary>The prefix of the environment variables from which etcd also reads its flags.</summary>
    private const string EtcdVariables = "ETCD_";

    /// <summary>Paths at which cpctl mounts its own volumes or writes its own files.</summary>
    private static readonly string[] OwnPaths = ["/etc/cpctl", "/etc/kubernetes", "/var/lib/cpctl", "/var/lib/etcd", "/var/log/kubernetes"];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        [
            .. Check("etcd", spec.Etcd),
            .. spec
                .Etcd.ExtraEnv.Keys.Where(name => name.StartsWith(EtcdVariables, StringComparison.Ordinal))
                .Select(name => new ConfigProblem(
                    FieldOf("etcd", "extraEnv").Field(name).ToString(),
                    "is a flag of etcd",
                    "cpctl checks the flags of etcd, because some of them risk data",
                    "Use spec.etcd.extraArgs."
                )),
            .. Check("apiServer", spec.ApiServer),
            .. Check("controllerManager", spec.ControllerManager),
            .. Check("scheduler", spec.Scheduler),
        ];

    private static IEnumerable<ConfigProblem> Check(string component, ComponentSpec spec) =>
        [
            .. spec
                .ExtraEnv.Keys.Where(name => !IsVariable(name))
                .Select(name => new ConfigProblem(
                    FieldOf(component, "extraEnv").Field(name).ToString(),
                    $"\"{name}\" is not the name of an environment variable",
                    "names have letters, digits and underscores, and do not begin with a digit",
                    "Correct the name."
                )),
            .. spec
                .ExtraFiles.Keys.Where(name => !ComponentSpec.IsFileName(name))
                .Select(name => new ConfigProblem(
                    FieldOf(component, "extraFiles").Field(name).ToString(),
                    $"\"{name}\" is not a file name",
                    "names have letters, digits, dots, dashes and underscores, and do not begin with a dot",
                    "Correct the name."
                )),
            .. spec.ExtraFilesFrom.SelectMany(
                (source, i) => Check(FieldOf(component, "extraFilesFrom").Item(i), source, [.. spec.ExtraFilesFrom.Take(i)])
            ),
            .. spec.ExtraVolumes.SelectMany(
                (volume, i) => Check(FieldOf(component, "extraVolumes").Item(i), volume, [.. spec.ExtraVolumes.Take(i)])
            ),
        ];

    private static IEnumerable<ConfigProblem> Check(FieldPath field, ExtraFilesSource source, IReadOnlyList<ExtraFilesSource> before)
    {
        if ((source.Secret is null) == (source.ConfigMap is null))
        {
            yield return new ConfigProblem(
                field.ToString(),
                source.Secret is null ? "names no object" : "names two objects",
                "each entry stands for one object",
                "Set either secret or configMap."
            );
        }
        else if (before.Contains(source))
        {
            yield return new ConfigProblem(
                field.ToString(),
                $"\"{source.Secret ?? source.ConfigMap}\" is given twice",
                "the component gets each file once",
                "Remove one of them."
            );
        }
    }

    private static IEnumerable<ConfigProblem> Check(FieldPath field, ExtraVolume volume, IReadOnlyList<ExtraVolume> before)
    {
        if (before.Any(other => other.Name == volume.Name))
        {
            yield return new ConfigProblem(
                field.Field("name").ToString(),
                $"\"{volume.Name}\" is given twice",
                "each volume of a pod has a name of its own",
                "Rename one of them."
            );
        }
        foreach (var (name, path) in new[] { ("hostPath", volume.HostPath), ("mountPath", volume.MountPath) })
        {
            if (path.Split('/').Any(part => part is "." or ".."))
            {
                yield return new ConfigProblem(
                    field.Field(name).ToString(),
                    $"{path} contains \".\" or \"..\"",
                    "Kubernetes takes plain paths only",
                    "Write the path without them."
                );
            }
        }

        if (OwnPaths.FirstOrDefault(own => VolumeMountPaths.Overlap(own, volume.MountPath)) is { } taken)
        {
            yield return new ConfigProblem(
                field.Field("mountPath").ToString(),
                $"{volume.MountPath} overlaps {taken}",
                "cpctl mounts the component's own files there",
                "Mount it elsewhere, for example below /mnt."
            );
        }
        else if (before.Any(other => VolumeMountPaths.Overlap(other.MountPath, volume.MountPath)))
        {
            yield return new ConfigProblem(
                field.Field("mountPath").ToString(),
                $"{volume.MountPath} overlaps another volume",
                "one of them would hide the other",
                "Mount it elsewhere."
            );
        }
    }

    private static bool IsVariable(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');

    private static FieldPath FieldOf(string component, string field) => FieldPath.Root.Field("spec").Field(component).Field(field);
}
