using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Cli.Backup;

internal static class BackupManifestFormatter
{
    public static JsonObject About(BundleVerifyResult report)
    {
        var manifest = report.Manifest;
        return new JsonObject
        {
            ["kind"] = "bundle",
            ["good"] = report.IsGood,
            ["problems"] = new JsonArray([.. report.Problems.Select(problem => (JsonNode)problem)]),
            ["signed"] = report.Origin?.IsSigned,
            ["authorityPin"] = report.Origin?.Pin.Value,
            ["formatVersion"] = manifest.FormatVersion,
            ["installer"] = manifest.Kubeadm is null ? "cpctl" : "kubeadm",
            ["leftOut"] = new JsonArray([.. (manifest.Kubeadm?.LeftOut ?? []).Select(setting => (JsonNode)setting)]),
            ["createdAt"] = Rfc3339.Seconds(manifest.CreatedAt),
            ["cpctlVersion"] = manifest.CpctlVersion,
            ["cluster"] = manifest.Cluster.Id.ToString(),
            ["endpoint"] = manifest.Cluster.Endpoint,
            ["etcdClusterId"] = manifest.Cluster.EtcdClusterId,
            ["node"] = manifest.Cluster.Node,
            ["nodeRevision"] = manifest.Cluster.Revision,
            ["kubernetesVersion"] = manifest.Cluster.Kubernetes,
            ["trialVersion"] = manifest.Cluster.TrialVersion,
            ["etcdVersion"] = manifest.Snapshot.EtcdVersion,
            ["snapshotOf"] = manifest.Snapshot.Member,
            ["files"] = new JsonArray([
                .. manifest.Files.Select(file =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["path"] = file.Path,
                            ["sizeBytes"] = file.SizeBytes,
                            ["sha256"] = file.Sha256,
                        }
                ),
            ]),
        };
    }

    public static void Write(TerminalWriter output, BundleVerifyResult report)
    {
        var manifest = report.Manifest;
        output.WriteLine(report.IsGood ? "bundle: good, every file matches the manifest" : "bundle: NOT GOOD");
        foreach (var problem in report.Problems)
            output.WriteLine($"  {problem}");
        output.WriteLine(
            $"  of {(manifest.Kubeadm is null ? $"cluster {manifest.Cluster.Id}" : "a cluster of kubeadm")} "
                + $"at {manifest.Cluster.Endpoint}, made {Rfc3339.Seconds(manifest.CreatedAt)} "
                + $"on {manifest.Cluster.Node} by cpctl {manifest.CpctlVersion}"
        );
        if (manifest.Cluster is { Kubernetes: { } version, TrialVersion: var trial })
            output.WriteLine($"  Kubernetes {version}{(trial is null ? "" : $", emulated by {trial} in a trial")}");
        if (report.Origin is { } origin)
            output.WriteLine($"  authority {BundleSignerDescription.Of(origin)}");
        output.WriteLine(
            $"  etcd {manifest.Snapshot.EtcdVersion}, cluster {manifest.Cluster.EtcdClusterId}, data of {manifest.Snapshot.Member}; "
                + $"signers, encryption keys and {Files(manifest)}"
        );
        foreach (var setting in manifest.Kubeadm?.LeftOut ?? [])
            output.WriteLine($"  a restore by cpctl leaves out {setting}");
    }

    private static string Files(BundleManifest manifest) =>
        manifest.Kubeadm is null
            ? $"{Count(manifest, "revision/")} files of revision {manifest.Cluster.Revision}"
            : $"a ControlPlane derived from {Count(manifest, "kubeadm/")} files of the node";

    private static int Count(BundleManifest manifest, string folder) =>
        manifest.Files.Count(file => file.Path.StartsWith(folder, StringComparison.Ordinal));
}
