using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.Drills;

/// <summary>The data that a test restore must find, read from the backup bundle alone.</summary>
/// <param name="ControlPlane">The settings that the drill's etcd and API server run with.</param>
/// <param name="Content">What etcd has to serve.</param>
/// <param name="Secrets">The Secrets, in the order of their last writes.</param>
internal sealed record DrillExpectation(ControlPlane ControlPlane, ServedContent Content, IReadOnlyList<DrilledSecret> Secrets)
{
    /// <exception cref="InvalidDataException">The snapshot is damaged, or is not from a cpctl cluster.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static DrillExpectation Read(IByteSource snapshot, CancellationToken cancellationToken)
    {
        var facts = SnapshotFacts.Read(snapshot, cancellationToken);
        var secrets = new List<DrilledSecret>();
        var content = ServedContent.Read(
            snapshot,
            (key, revision, value) =>
            {
                if (DrilledSecret.TryRead(key, revision, value) is { } secret)
                    secrets.Add(secret);
            },
            cancellationToken
        );
        return new DrillExpectation(facts.ControlPlane, content, secrets);
    }
}
