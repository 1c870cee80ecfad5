using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Destinations;

/// <summary>Translates failures with a backup file into errors for the user.</summary>
public static class BackupErrorTranslator
{
    public static async Task<T> ExplainAsync<T>(string path, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (AgeException e) when (e.Failure == AgeFailure.OtherKey)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{path} can't be opened",
                e.Message,
                "Specify the key file of one of its recipients with --identity.",
                e
            );
        }
        catch (Exception e) when (e is AgeException or BundleException)
        {
            throw Unreadable(path, e, "Use another copy of it, or an earlier backup.");
        }
        catch (InvalidDataException e)
        {
            throw Unreadable(path, e, "Specify a cpctl bundle, or a snapshot from `etcdctl snapshot save`.");
        }
        catch (EtcdException e)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "etcd did not send its data",
                e.Message,
                "Check the members with `cpctl etcd status`, then run the same command again.",
                e
            );
        }
        catch (S3Exception e)
        {
            throw new CpctlException(e.IsUnreachable ? ExitCode.Unreachable : ExitCode.BadInput, e.What, e.Why, e.Remedy, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{path} can't be read or written",
                e.Message,
                "Specify an existing file that you can read, or a directory with enough space.",
                e
            );
        }
    }

    private static CpctlException Unreadable(string path, Exception cause, string remedy) =>
        new(ExitCode.Failed, $"{path} is damaged", cause.Message, remedy, cause);
}
