using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Destinations;

/// <summary>Selects the exceptions that are reported in a backup's status. Any other exception is a bug in cpctl.</summary>
internal static class BackupFailureClassifier
{
    /// <returns>The status message, or null for an unexpected exception.</returns>
    public static string? Why(Exception exception) =>
        exception switch
        {
            CpctlException e => $"{e.What}: {e.Why}. {e.Remedy.TrimEnd('.')}",
            S3Exception e => $"{e.What}: {e.Why}. {e.Remedy.TrimEnd('.')}",
            EtcdException
            or IOException
            or UnauthorizedAccessException
            or InvalidDataException
            or BundleException
            or AgeException
            or CriException => exception.Message,
            _ => null,
        };
}
