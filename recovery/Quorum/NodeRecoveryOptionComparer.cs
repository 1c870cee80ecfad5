using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Destinations.S3;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>Compares a surviving node's etcd data with the backups at the destinations that are configured in that data.</summary>
internal sealed class NodeRecoveryOptionComparer(NodePaths paths, NodeIdentity node, TimeProvider time)
{
    public async Task<RecoveryDecision> JudgeAsync(SurvivingMember survivor, BackupSpec? backup, CancellationToken cancellationToken)
    {
        var (survey, found) = (new NewestBackupFinder(null, node.ClusterId, time), new List<BackupCandidate>());
        foreach (var destination in backup?.Destinations() ?? [])
        {
            try
            {
                found.AddRange(
                    destination switch
                    {
                        { S3: { } s3 } => await survey.OfBucketAsync(
                            destination.Location(),
                            s3,
                            Credentials(s3, cancellationToken),
                            cancellationToken
                        ),
                        { Directory: { } directory } => await survey.OfDirectoryAsync(directory, cancellationToken),
                        _ => [],
                    }
                );
            }
            catch (Exception e) when (e is CpctlException or IOException or InvalidDataException or CryptographicException)
            {
                found.Add(new(destination.Location(), null, null) { Damage = $"it can't be listed: {e.Message}" });
            }
        }

        return RecoveryPlanner.Judge(
            new RecoveryInventory(
                [
                    new RecoveryHostState(node.Name)
                    {
                        Disk = survivor,
                        IsAsked = true,
                        MayRestore = true,
                    },
                ],
                found
            )
        );
    }

    /// <summary>Reads the S3 credentials from the Secret in the node's etcd database, because no API server is available.</summary>
    private S3Credentials? Credentials(S3Settings s3, CancellationToken cancellationToken)
    {
        if (s3.CredentialsSecret is not { Name: var name } || S3EnvironmentConnector.HasAccessKey)
            return null;
        using var database = new FileByteSource(new DataDirectoryValidator(paths.EtcdDataDirectory).Database);
        var keys = SignerSet.TryLoad(paths)?.Encryption ?? throw new InvalidDataException("the node has no encryption keys");
        return ConfiguredDestinationOpener.CredentialsOf(BackupSecretReader.Find(database, name, keys, cancellationToken), name);
    }
}
