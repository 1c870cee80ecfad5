using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>The part of <see cref="SpecFieldCases"/> that each component has: extra flags, variables, files and volumes.</summary>
internal static class ComponentExtraCases
{
    public static Dictionary<string, FieldCase> ByField { get; } =
        Of("etcd", ComponentNames.Etcd, s => s.Etcd, "max-request-bytes", "3000000")
            .Concat(Of("apiServer", ComponentNames.ApiServer, s => s.ApiServer, "audit-log-maxage", "7"))
            .Concat(Of("controllerManager", ComponentNames.ControllerManager, s => s.ControllerManager, "profiling", "true"))
            .Concat(Of("scheduler", ComponentNames.Scheduler, s => s.Scheduler, "v", "4"))
            .ToDictionary(StringComparer.Ordinal);

    private static Dictionary<string, FieldCase> Of(
        string path,
        string component,
        Func<ControlPlaneSpec, ComponentSpec> part,
        string flag,
        string value
    )
    {
        var volume = new ExtraVolume
        {
            Name = "ca",
            HostPath = "/etc/ssl",
            MountPath = "/mnt/ssl",
        };
        return new(StringComparer.Ordinal)
        {
            [$"{path}.extraArgs"] = Case(c => c.ExtraArgs = Args(flag, value), $"--{flag}={value}"),
            [$"{path}.extraEnv"] = Case(c => c.ExtraEnv = Args("HTTPS_PROXY", "http://proxy:3128"), "name: HTTPS_PROXY"),
            [$"{path}.extraFiles"] = Case(c => c.ExtraFiles = Args("a.yaml", "kind: Config"), "mountPath: /etc/cpctl/files"),
            [$"{path}.extraFilesFrom"] = Case(c => c.ExtraFilesFrom = [new() { Secret = "a" }], "mountPath: /etc/cpctl/files"),
            [$"{path}.extraVolumes"] = Case(c => c.ExtraVolumes = [volume], "name: extra-ca"),
        };

        FieldCase Case(Action<ComponentSpec> change, string text) => new(s => change(part(s)), [component], text);
    }

    private static Dictionary<string, string> Args(string flag, string value) => new() { [flag] = value };
}
