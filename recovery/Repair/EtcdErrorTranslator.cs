using Cpctl.Api.Contract;
using Cpctl.Etcd.Client;

namespace Cpctl.Recovery.Repair;

/// <summary>Translates etcd errors into command errors with an exit code and a remedy.</summary>
internal static class EtcdErrorTranslator
{
    /// <exception cref="CpctlException">Exit code 3: etcd rejected the request. Exit code 4: etcd did not answer.</exception>
    public static async Task<T> ExplainAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (EtcdException e)
        {
            throw Explained(e);
        }
    }

    /// <exception cref="CpctlException">Exit code 3: etcd rejected the request. Exit code 4: etcd did not answer.</exception>
    public static Task ExplainAsync(Func<Task> work) =>
        ExplainAsync(async () =>
        {
            await work();
            return true;
        });

    public static CpctlException Explained(EtcdException e) =>
        new(
            e.Failure == EtcdFailureKind.Refused ? ExitCode.Refused : ExitCode.Unreachable,
            "etcd rejected the request",
            e.Message,
            "Check the members with `cpctl etcd status`, then run the same command again.",
            e
        );
}
