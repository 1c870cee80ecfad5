using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// The older versions that <c>cpctl restore --in-place --with-versions</c> writes into the spec. The restore starts the current versions of
/// the components on the backup's data, and an ordinary rollout then downgrades them. Pure.
/// </summary>
/// <param name="Kubernetes">The release, in the format of spec.version.</param>
/// <param name="Etcd">The release, in the format of spec.etcd.version.</param>
internal sealed record RestoreVersionRollback(string Kubernetes, string Etcd)
{
    /// <summary>Returns the versions that ran at the backup; null unless its Kubernetes minor version is below the cluster's.</summary>
    /// <param name="backup">The backup's ControlPlane, whose spec may already name the next version.</param>
    /// <param name="snapshotEtcd">The version of the etcd member that sent the snapshot.</param>
    /// <param name="present">The effective spec of the running cluster.</param>
    public static RestoreVersionRollback? Of(ControlPlane backup, string snapshotEtcd, ControlPlaneSpec present)
    {
        var version = backup.Status?.Upgrade?.Trial is { IsOpen: true } trial ? trial.From : backup.Status?.Version ?? backup.Spec.Version;
        if (ReleaseVersion.IfNewerMinor(present.Version, version) is null)
            return null;
        var named = (backup.Spec with { Version = version }).EtcdVersion;
        var etcd = EffectiveSpec.IsSame(named, snapshotEtcd) ? named : $"{snapshotEtcd}-0";
        var canReturn =
            ReleaseVersion.IfNewerMinor(present.EtcdVersion, etcd) is not var (now, then)
            || (now.Minor >= SupportedReleases.DowngradesSinceEtcdMinor && now.Minor - then.Minor == 1);
        return new(version, canReturn ? etcd : present.EtcdVersion);
    }

    /// <summary>Returns the error for a downgrade by more than one minor version; null if the downgrade is possible.</summary>
    public CpctlException? Objection(string running) =>
        ReleaseVersion.Parse(running).Minor - ReleaseVersion.Parse(Kubernetes).Minor <= 1
            ? null
            : new(
                ExitCode.Refused,
                $"the cluster can't return from {running} to {Kubernetes}",
                "only components of adjacent minor versions work together",
                "Use a newer backup, omit --with-versions, or restore on a new machine."
            );

    /// <summary>Writes the versions into a stored ControlPlane, and keeps automatic updates from raising them again.</summary>
    public void ApplyTo(JsonObject stored)
    {
        var before = stored.Deserialize(ApiJson.Default.ControlPlane)!;
        var images = new JsonObject { ["cpctl"] = EffectiveSpec.WithVersions(before.Spec, before.Status?.Updates?.Target).Images.Cpctl };
        foreach (var name in new[] { "etcd", "apiServer", "controllerManager", "scheduler", "kubeProxy" })
        {
            if ((string?)stored["spec"]!["images"]?[name] is { } image && ImageTag.Version(image) is not null)
                images[name] = ImageTag.With(image, name == "etcd" ? Etcd : Kubernetes);
        }

        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["annotations"] = new JsonObject
                {
                    [RestoredVersion.Annotation] = RestoredVersion.Value(before.Status?.LatestRevision ?? 0, Kubernetes),
                },
            },
            ["spec"] = new JsonObject
            {
                ["version"] = Kubernetes,
                ["etcd"] = new JsonObject { ["version"] = Etcd },
                ["images"] = images,
                ["updates"] = before.Spec.Updates is null ? null : new JsonObject { ["hold"] = true },
            },
        };
        foreach (var (part, changes) in patch)
            stored[part] = SpecPatch.Merge(stored[part] as JsonObject, changes!.AsObject());
        (stored["status"] as JsonObject)?.Remove("upgrade");
        (stored["status"]?["updates"] as JsonObject)?.Remove("target");
        (stored["status"]?["updates"] as JsonObject)?.Remove("previous");
    }

    /// <summary>Returns the paragraph of the restore plan that says what is downgraded, and what the user has to do.</summary>
    public string Describe(string running, string runningEtcd) =>
        TerminalLine.Of(
            $"""
            A rollout then returns the control plane and kube-proxy from {running} to {Kubernetes}; until it ends, {running} serves.
            etcd {runningEtcd} {(EffectiveSpec.IsSame(Etcd, runningEtcd) ? "stays" : $"returns to {Etcd}")}, as spec.etcd.version will say.
            Kubelets that follow spec.kubelet.source return afterwards. Any other must not stay newer than {Kubernetes}: install it
            yourself, or write that version into the cluster file and run `cpctl apply`. `cpctl doctor` names such kubelets.
            Automatic updates stop until you remove spec.updates.hold.
            """
        );
}
