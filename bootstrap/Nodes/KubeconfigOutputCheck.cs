using Cpctl.Api.Contract;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Validates the output file and the server URL of a new kubeconfig before anything is signed.</summary>
public static class KubeconfigOutputCheck
{
    /// <param name="file">Null or - for standard output.</param>
    /// <param name="server">Null for the default server.</param>
    /// <exception cref="CpctlException">Exit code 2: the file exists, or the server is not an https:// URL.</exception>
    public static void Check(string? file, string? server)
    {
        if (file is not (null or "-") && Path.Exists(file))
            throw new CpctlException(ExitCode.BadInput, $"{file} exists", "cpctl does not overwrite files", "Choose another file.");
        if (
            server is not null
            && !(Uri.TryCreate(server, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps && url.UserInfo.Length == 0)
        )
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"--server {server} can't be used",
                "it is not an https:// URL",
                "Use a URL such as https://10.0.0.1:6443."
            );
        }
    }
}
