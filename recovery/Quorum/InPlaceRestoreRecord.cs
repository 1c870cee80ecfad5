using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// The parameters of an unfinished in-place restore. They are written once the new data is complete, before anything is stopped.
/// </summary>
/// <param name="Backup">A description that uniquely identifies the backup.</param>
/// <param name="Token">The new cluster's random initial cluster token.</param>
/// <param name="Epoch">The epoch of the new etcd, a number that grows with every restore and recovery.</param>
/// <param name="Others">The names of the other voters, which must rejoin.</param>
/// <param name="Built">A description of the new data, for the user.</param>
internal sealed record InPlaceRestoreRecord(
    string Backup,
    string Token,
    long Epoch,
    IReadOnlyList<string> Others,
    string Built,
    DateTimeOffset BegunAt
)
{
    /// <summary>The releases of Kubernetes and etcd to which the cluster returns; null if the versions stay.</summary>
    public (string Kubernetes, string Etcd)? Versions { get; init; }

    /// <exception cref="CpctlException">The saved file is damaged.</exception>
    public static InPlaceRestoreRecord? TryLoad(NodePaths paths) =>
        ResumeSettingsFile.TryRead(new RecoveryFiles(paths).InPlaceRecord, json => new InPlaceRestoreRecord(
            json["backup"]!.GetValue<string>(),
            json["token"]!.GetValue<string>(),
            json["epoch"]!.GetValue<long>(),
            [.. json["others"]!.AsArray().Select(name => name!.GetValue<string>())],
            json["built"]!.GetValue<string>(),
            json["begunAt"]!.GetValue<DateTimeOffset>()
        )
        {
            Versions = json["kubernetes"] is { } version ? (version.GetValue<string>(), json["etcd"]!.GetValue<string>()) : null,
        });

    public void Save(NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.RecoveryDirectory, FileModes.SecretDirectory);
        var json = new JsonObject
        {
            ["backup"] = Backup,
            ["token"] = Token,
            ["epoch"] = Epoch,
            ["others"] = new JsonArray([.. Others.Select(name => (JsonNode?)name)]),
            ["built"] = Built,
            ["begunAt"] = BegunAt,
        };
        if (Versions is var (kubernetes, etcd))
            (json["kubernetes"], json["etcd"]) = (kubernetes, etcd);
        AtomicFile.Write(new RecoveryFiles(paths).InPlaceRecord, json.ToJsonString(), FileModes.Secret);
    }

    /// <summary>The error that refuses another restore or recovery while this in-place restore is unfinished.</summary>
    public CpctlException UnfinishedError() =>
        new(
            ExitCode.Refused,
            "this node has an unfinished restore in place",
            $"it restores {Backup}",
            "Finish it with its original command, or abort it: cpctl restore --in-place --abort"
        );
}
