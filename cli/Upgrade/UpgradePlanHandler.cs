using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cli.Upgrade;

/// <summary><c>cpctl upgrade plan</c>: checks whether an upgrade is possible and prints the plan. Changes nothing.</summary>
internal sealed class UpgradePlanHandler(CliServices services, ClusterTarget kubeconfig)
{
    public async Task<int> RunAsync(string? version, string? etcdVersion, OutputFormat format, CancellationToken cancellationToken)
    {
        CheckForm(version, etcdVersion);
        using var api = ClusterConnection.Open(services, kubeconfig);
        var plan = UpgradePlan.Of(
            await ApiErrorTranslator.ExplainAsync(() =>
                new UpgradeInputsReader(api).ReadAsync(spec => With(spec, version, etcdVersion), cancellationToken)
            )
        );
        if (format == OutputFormat.Table)
            UpgradePlanWriter.Write(services.Console.Out, plan);
        else
            ResultWriter.Write(services.Console.Out, format, UpgradeReport.Of(plan), UpgradeJson.Default.UpgradeReport);
        return (int)(plan.IsPossible ? ExitCode.Done : ExitCode.Refused);
    }

    private static ControlPlaneSpec With(ControlPlaneSpec spec, string? version, string? etcdVersion) =>
        spec with
        {
            Version = version ?? spec.Version,
            Etcd = spec.Etcd with { Version = etcdVersion ?? spec.Etcd.Version },
        };

    internal static void CheckForm(string? version, string? etcdVersion)
    {
        if (version is not null && !VersionRules.IsKubernetesVersion(version))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"\"{version}\" is not a Kubernetes version",
                "--version has the same format as spec.version",
                "Use a version such as v1.36.2."
            );
        }
        if (etcdVersion is not null && !VersionRules.IsEtcdVersion(etcdVersion))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"\"{etcdVersion}\" is not an etcd version",
                "--etcd has the same format as spec.etcd.version",
                "Use a version such as 3.6.11 or 3.6.11-0."
            );
        }
    }
}
