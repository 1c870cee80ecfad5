using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Drills;

/// <summary>The data that a test restore must find, read from the backup bundle alone.</summary>
/// <param name="ControlPlane">The settings that the drill's etcd and API server run with.</param>
/// <param name="Content">What etcd has to serve.</param>
/// <param name="Secrets">The Secrets, in the order of their last writes.</param>
internal sealed record DrillExpectedData(ControlPlane ControlPlane, ExpectedEtcdContent Content, IReadOnlyList<BackedUpSecret> Secrets)
{
    /// <exception cref="InvalidDataException">The snapshot is damaged, or has no objects where a drill looks for them.</exception>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public static DrillExpectedData Read(OpenedBundle bundle, CancellationToken cancellationToken)
    {
        var controlPlane = KubeadmBundle.TryRead(bundle, patch: null)?.ControlPlane
            ?? ControlPlaneInSnapshot.Read(bundle.Snapshot, cancellationToken).ControlPlane;

        // Refuse a custom etcd prefix: the test restore would miss all Secrets, and keep APIServices that call the live cluster.
        if (EtcdPrefix.Of(controlPlane.Spec) != EtcdPrefix.Default)
            throw new InvalidDataException($"a drill reads only objects under {EtcdPrefix.Default}, and --etcd-prefix is another");

        var secrets = new List<BackedUpSecret>();
        var content = ExpectedEtcdContent.Read(
            bundle.Snapshot,
            (key, revision, value) =>
            {
                if (BackedUpSecret.TryRead(key, revision, value) is { } secret)
                    secrets.Add(secret);
            },
            cancellationToken
        );
        return new DrillExpectedData(controlPlane, content, secrets);
    }
}
