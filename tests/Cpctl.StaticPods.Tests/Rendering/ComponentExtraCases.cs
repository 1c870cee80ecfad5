using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>The part of <see cref="SpecFieldCases"/> that each component has: extra flags, variables, files and volumes.</summary>
internal static class ComponentExtraCases
{
    public static Dictionary<string, FieldCase> ByField { get; } =
        new(StringComparer.Ordinal)
        {
            ["apiServer.extraArgs"] = new(
                s => s.ApiServer.ExtraArgs = Args("audit-log-maxage", "7"),
                [ComponentNames.ApiServer],
                "--audit-log-maxage=7"
            ),
            ["etcd.extraEnv"] = new(
                s => s.Etcd.ExtraEnv = Args("HTTPS_PROXY", "http://proxy:3128"),
                [ComponentNames.Etcd],
                "name: HTTPS_PROXY"
            ),
            ["etcd.extraFiles"] = new(
                s => s.Etcd.ExtraFiles = Args("a.yaml", "kind: Config"),
                [ComponentNames.Etcd],
                "mountPath: /etc/cpctl/files"
            ),
            ["etcd.extraFilesFrom"] = new(
                s => s.Etcd.ExtraFilesFrom = [new ExtraFilesSource { Secret = "a" }],
                [ComponentNames.Etcd],
                "mountPath: /etc/cpctl/files"
            ),
            ["etcd.extraVolumes"] = new(
                s =>
                    s.Etcd.ExtraVolumes = [
                        new ExtraVolume
                        {
                            Name = "ca",
                            HostPath = "/etc/ssl",
                            MountPath = "/mnt/ssl",
                        },
                    ],
                [ComponentNames.Etcd],
                "name: extra-ca"
            ),
            ["etcd.extraArgs"] = new(
                s => s.Etcd.ExtraArgs = Args("max-request-bytes", "3000000"),
                [ComponentNames.Etcd],
                "--max-request-bytes=3000000"
            ),
            ["apiServer.extraEnv"] = new(
                s => s.ApiServer.ExtraEnv = Args("HTTPS_PROXY", "http://proxy:3128"),
                [ComponentNames.ApiServer],
                "name: HTTPS_PROXY"
            ),
            ["apiServer.extraFiles"] = new(
                s => s.ApiServer.ExtraFiles = Args("a.yaml", "kind: Config"),
                [ComponentNames.ApiServer],
                "mountPath: /etc/cpctl/files"
            ),
            ["apiServer.extraFilesFrom"] = new(
                s => s.ApiServer.ExtraFilesFrom = [new ExtraFilesSource { Secret = "a" }],
                [ComponentNames.ApiServer],
                "mountPath: /etc/cpctl/files"
            ),
            ["apiServer.extraVolumes"] = new(
                s =>
                    s.ApiServer.ExtraVolumes = [
                        new ExtraVolume
                        {
                            Name = "ca",
                            HostPath = "/etc/ssl",
                            MountPath = "/mnt/ssl",
                        },
                    ],
                [ComponentNames.ApiServer],
                "name: extra-ca"
            ),
            ["controllerManager.extraEnv"] = new(
                s => s.ControllerManager.ExtraEnv = Args("HTTPS_PROXY", "http://proxy:3128"),
                [ComponentNames.ControllerManager],
                "name: HTTPS_PROXY"
            ),
            ["controllerManager.extraFiles"] = new(
                s => s.ControllerManager.ExtraFiles = Args("a.yaml", "kind: Config"),
                [ComponentNames.ControllerManager],
                "mountPath: /etc/cpctl/files"
            ),
            ["controllerManager.extraFilesFrom"] = new(
                s => s.ControllerManager.ExtraFilesFrom = [new ExtraFilesSource { Secret = "a" }],
                [ComponentNames.ControllerManager],
                "mountPath: /etc/cpctl/files"
            ),
            ["controllerManager.extraVolumes"] = new(
                s =>
                    s.ControllerManager.ExtraVolumes = [
                        new ExtraVolume
                        {
                            Name = "ca",
                            HostPath = "/etc/ssl",
                            MountPath = "/mnt/ssl",
                        },
                    ],
                [ComponentNames.ControllerManager],
                "name: extra-ca"
            ),
            ["scheduler.extraEnv"] = new(
                s => s.Scheduler.ExtraEnv = Args("HTTPS_PROXY", "http://proxy:3128"),
                [ComponentNames.Scheduler],
                "name: HTTPS_PROXY"
            ),
            ["scheduler.extraFiles"] = new(
                s => s.Scheduler.ExtraFiles = Args("a.yaml", "kind: Config"),
                [ComponentNames.Scheduler],
                "mountPath: /etc/cpctl/files"
            ),
            ["scheduler.extraFilesFrom"] = new(
                s => s.Scheduler.ExtraFilesFrom = [new ExtraFilesSource { Secret = "a" }],
                [ComponentNames.Scheduler],
                "mountPath: /etc/cpctl/files"
            ),
            ["scheduler.extraVolumes"] = new(
                s =>
                    s.Scheduler.ExtraVolumes = [
                        new ExtraVolume
                        {
                            Name = "ca",
                            HostPath = "/etc/ssl",
                            MountPath = "/mnt/ssl",
                        },
                    ],
                [ComponentNames.Scheduler],
                "name: extra-ca"
            ),
            ["controllerManager.extraArgs"] = new(
                s => s.ControllerManager.ExtraArgs = Args("profiling", "true"),
                [ComponentNames.ControllerManager],
                "--profiling=true"
            ),
            ["scheduler.extraArgs"] = new(s => s.Scheduler.ExtraArgs = Args("v", "4"), [ComponentNames.Scheduler], "--v=4"),
        };

    private static Dictionary<string, string> Args(string flag, string value) => new() { [flag] = value };
}
