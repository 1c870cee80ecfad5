using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Pki.Credentials;
using Cpctl.Recovery.Drills;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Runner;

/// <summary>
/// Runs <c>cpctl backup open</c> on a node, which serves a backup from a temporary API server, and forwards a loopback port of the
/// workstation to it, with one relay per connection. TLS ends at that server, so a local client also needs the kubeconfig's token.
/// </summary>
public sealed class BackupTunnel(
    RemoteCommand command,
    IReadOnlyList<INodeTransport> transports,
    CommandStdStreams streams,
    TimeProvider time
)
{
    /// <summary>Builds the line that <c>cpctl backup open</c> prints on the node: its kubeconfig's port, token and CAs.</summary>
    public static string Announcement(string kubeconfig)
    {
        var access = ClusterConnectionConfig.FromKubeconfig(kubeconfig);
        return $"{access.Endpoints[0].Port} {access.BearerToken} {Convert.ToBase64String(Encoding.UTF8.GetBytes(access.AuthorityPem!))}";
    }

    /// <inheritdoc cref="RemoteCommandRunner.RunAsync"/>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var output = new Pipe();
        await using var writer = new StreamWriter(output.Writer.AsStream()) { AutoFlush = true };
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var run = new RemoteCommandRunner(command, transports, streams with { Out = writer }, time);
        var (running, listening) = (run.RunAsync(ended.Token), ListenAsync(run, output.Reader.AsStream(), ended.Token));
        await Task.WhenAny(running, listening);
        await ended.CancelAsync();
        await Task.WhenAll(running, listening);
        return await running;
    }

    /// <summary>
    /// Parses the port, token and CA that a node announces. A whole kubeconfig is not accepted, because its exec plugin could run a program
    /// on the workstation.
    /// </summary>
    private static (int Port, string Token, string Authority) Parse(string? announcement) =>
        announcement?.Split(' ') is [var number, var token, var encoded]
        && ushort.TryParse(number, CultureInfo.InvariantCulture, out var port)
        && token.All(char.IsAsciiHexDigit)
        && RemoteCredentialCheck.Decode(encoded) is { } authority
            ? (port, token, authority)
            : throw new CpctlException(ExitCode.Failed, "the backup can't be reached", "the node's answer is invalid", "Examine the node.");

    private async Task ListenAsync(RemoteCommandRunner run, Stream output, CancellationToken cancellationToken)
    {
        using var lines = new StreamReader(output);
        var folder = Directory.CreateTempSubdirectory("cpctl-backup-");
        try
        {
            var (port, token, authority) = Parse(await lines.ReadLineAsync(cancellationToken));
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            var kubeconfig = Path.Combine(folder.FullName, "kubeconfig");
            LocalFiles.Write(kubeconfig, ReadOnlyApiUser.KubeconfigOf(new Uri($"https://{listener.LocalEndpoint}"), authority, token));
            await streams.Out.WriteLineAsync($"export KUBECONFIG={kubeconfig}", CancellationToken.None);
            while (true)
                _ = ForwardAsync(await listener.AcceptSocketAsync(cancellationToken), run, port, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Ignore the error: the remote command has ended, or is about to.
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task ForwardAsync(Socket socket, RemoteCommandRunner run, int port, CancellationToken cancellationToken)
    {
        await using var client = new NetworkStream(socket, ownsSocket: true);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (toNode, end) = (new Pipe(), ended.Token);
        try
        {
            await new FrameChannel(Stream.Null, toNode.Writer.AsStream()).WriteAsync(RemoteJobFrame.Of(FrameKind.Forward, port), end);
            await await Task.WhenAny(client.CopyToAsync(toNode.Writer, end), run.ConnectAsync(toNode.Reader.AsStream(), client, end));
        }
        catch (CpctlException e)
        {
            await streams.Error.WriteLineAsync($"note: a connection to the backup has failed: {e.Message}", CancellationToken.None);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // Ignore the error: the local client or the remote command has ended.
        }
        finally
        {
            await ended.CancelAsync();
        }
    }
}
