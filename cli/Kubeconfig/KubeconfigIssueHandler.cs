using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

/// <summary><c>cpctl kubeconfig user</c>: issues a kubeconfig for a person.</summary>
/// <param name="own">The caller's own server address and credentials.</param>
internal sealed class KubeconfigIssueHandler(IKubernetesClient api, ClusterConnectionConfig own, CliConsole console, TimeProvider time)
{
    /// <param name="user">The user to issue the kubeconfig for.</param>
    /// <param name="server">The server URL to put in the kubeconfig; null for the one that the caller uses.</param>
    /// <param name="file">Where to write the kubeconfig; null or - for standard output.</param>
    public async Task<int> RunAsync(UserKubeconfigRequest user, string? server, string? file, CancellationToken cancellationToken)
    {
        KubeconfigOutputCheck.Check(file, server);
        var issued = await new UserKubeconfigIssuer(api, time).IssueAsync(user, own, server, cancellationToken);
        if (file is null or "-")
            await console.Out.WriteAsync(issued.Text);
        else
            Write(file, issued.Text);
        IssuedKubeconfigNotes.Write(console.Error, user, issued);
        return (int)ExitCode.Done;
    }

    /// <summary>The dry run of <see cref="RunAsync"/>. The API client must be set to server-side dry run.</summary>
    public async Task<int> CheckAsync(UserKubeconfigRequest user, string? server, string? file, CancellationToken cancellationToken)
    {
        KubeconfigOutputCheck.Check(file, server);
        var address = await new UserKubeconfigIssuer(api, time).CheckAsync(user, own, server, cancellationToken);
        var role = user.ClusterRole is null ? "" : $", and ClusterRole {user.ClusterRole} in all namespaces";
        await console.Out.WriteLineAsync($"{user.Name} would get a kubeconfig for {address}{role}. Nothing was changed.");
        return (int)ExitCode.Done;
    }

    private static void Write(string file, string text)
    {
        try
        {
            AtomicFile.Write(file, text, FileModes.Secret);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"can't write {file}",
                e.Message,
                "Run the same command with another file. The certificate that was issued is lost with its key.",
                e
            );
        }
    }
}
