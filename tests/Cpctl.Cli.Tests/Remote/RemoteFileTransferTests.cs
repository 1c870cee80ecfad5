using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cli.Remote;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Jobs;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Runner;
using Cpctl.Workstation.Tests.Runner;

namespace Cpctl.Cli.Tests.Remote;

/// <summary>The files, results and keys that a run carries between a workstation and an <see cref="InProcessNode"/>.</summary>
[Trait("Category", "Unit")]
public sealed class RemoteFileTransferTests : IAsyncDisposable
{
    private readonly TemporaryNode _workstation = new();
    private readonly InProcessNode _node = new();
    private readonly InProcessNode.Transport _way;

    public RemoteFileTransferTests() => _way = new(_node);

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _workstation.Dispose();
    }

    [Fact]
    public async Task Run_FilesOutputAndExitCode_ArriveUnderTheUsersNames_AndNothingStays()
    {
        var (input, result, content) = (Local("input"), Local("result"), RandomNumberGenerator.GetBytes(300_000));
        await File.WriteAllBytesAsync(input, content, Cancellation);
        _node.Command = async (request, streams, _) =>
        {
            var (from, to) = (request.Arguments[1], request.Arguments[2]);
            File.Copy(from, to);
            string[] folders = [.. Directory.GetDirectories(_node.Paths.At("var/lib")), _node.Paths.At(RemoteJobPaths.Sockets)];
            await streams.Error.WriteLineAsync(
                $"read {from} on the node: {from.StartsWith(folders[0], StringComparison.Ordinal)}",
                CancellationToken.None
            );
            await streams.Out.WriteLineAsync(to, CancellationToken.None);
            return Array.TrueForAll(folders, folder => File.GetUnixFileMode(folder) == FileModes.SecretDirectory) ? 3 : 1;
        };

        var run = await RunAsync(
            new(["copy", input, result])
            {
                Inputs = [1],
                HasResult = true,
                Result = 2,
            }
        );

        var progress = $"node: cp1 (in this process)\nsending {input}\nread {input} on the node: True\n";
        Assert.Equal(new CommandRun(3, $"{result}\n", progress), run);
        Assert.Equal(content, await File.ReadAllBytesAsync(result, Cancellation));
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(result));
        await _node.JobsEndAsync();
        Assert.Empty(_node.Files);
    }

    [Fact]
    public async Task Run_AClusterFile_ArrivesWithItsManifestsAndWithoutHosts()
    {
        TemporaryNode.Write(Local("net.yaml"), "{apiVersion: v1, kind: Namespace, metadata: {name: net}}");
        var file = TemporaryNode.Write(
            Local("cluster.yaml"),
            """
            {apiVersion: cpctl.dev/v1beta1, kind: ControlPlane, spec: {version: v1.34.3}}
            ---
            {apiVersion: cpctl.dev/v1beta1, kind: Hosts, spec: {manifests: [net.yaml], hosts: [{address: a, role: control-plane}]}}
            """
        );
        _node.Command = async (request, streams, token) =>
        {
            await streams.Out.WriteAsync(await File.ReadAllTextAsync(request.Arguments[1], token), token);
            return 0;
        };

        var run = await RunAsync(new(["diff", file]) { Inputs = [1], ReadsClusterFile = true });

        var received = KubectlManifestFile.Read(run.Output, "received");
        Assert.Empty(received.Problems);
        Assert.Null(received.Hosts);
        Assert.Equal("manifests-net", (string?)Assert.Single(received.ConfigMaps)["metadata"]!["name"]);
    }

    [Fact]
    public async Task Run_TheFilesWouldFillTheNodesDisk_StartsNothing()
    {
        _node.Host.Free = 100 << 20;
        await File.WriteAllBytesAsync(Local("large"), new byte[300_000], Cancellation);

        var run = await RunAsync(new(["load", Local("large")]) { Inputs = [1] });

        Assert.Equal((1, 0), (run.ExitCode, _node.Starts));
        Assert.Contains("less than 1 GiB free", run.Error, StringComparison.Ordinal);
        await _node.JobsEndAsync();
        Assert.Empty(_node.Files);
    }

    [Fact]
    public async Task Run_ADirectory_SendsOnlyItsBackups_AndAKeyFileIsRefused()
    {
        string[] backups = ["cpctl-1-cp1.tar.age", "cpctl-1-cp1.tar.age.json", "segments-ab-1/1.segment"];
        foreach (var name in backups.Append("notes.txt"))
            TemporaryNode.Write(Local(name));
        var key = TemporaryNode.Write(Local("recovery.key"), "# created\nAGE-SECRET-KEY-1QQQ\n");
        string[] arrived = [];
        _node.Command = (request, _, _) =>
        {
            var files = Directory.GetFiles(request.Arguments[0], "*", SearchOption.AllDirectories);
            arrived = [.. files.Select(file => Path.GetRelativePath(request.Arguments[0], file))];
            return Task.FromResult(0);
        };

        await RunAsync(new([_workstation.Paths.Root]) { Inputs = [0] });
        var refusal = await Assert.ThrowsAsync<CpctlException>(() => RunAsync(new([key]) { Inputs = [0] }));

        Assert.Equal(backups, arrived.Order(StringComparer.Ordinal));
        Assert.Equal((ExitCode.Refused, 1), (refusal.Code, _node.Starts));
    }

    [Theory]
    [InlineData(true, "\\u001b[2J", 0)]
    [InlineData(false, "", 4)]
    public async Task Run_TheResultGoesToStandardOutput_IsFilteredForATerminal(bool isTerminal, string text, int bytes)
    {
        _node.Command = async (_, job, _) =>
        {
            await job.Out.WriteAsync("\u001b[2J", CancellationToken.None);
            return 0;
        };
        await using var shown = new StringWriter();
        await using var filter = new TerminalWriter(shown);
        using var raw = new MemoryStream();
        var streams = new CommandStdStreams(TextReader.Null, filter, TextWriter.Null, false, () => Stream.Null, () => raw)
        {
            OutIsTerminal = isTerminal,
        };

        await new RemoteCommandRunner(new(["-"]) { HasResult = true, Result = 0 }, [_way], streams, TimeProvider.System).RunAsync(
            Cancellation
        );

        Assert.Equal((text, bytes), (shown.ToString(), raw.ToArray().Length));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_TheNodesKubeconfigHasAPlugin_ArrivesWithoutIt(bool isFile)
    {
        var signers = SignerSet.Create(new PkiSettings { Endpoint = "127.0.0.1:1" }, TimeProvider.System);
        var issued = BreakGlassKubeconfig.Issue(signers, "admin", "https://127.0.0.1:1", TimeSpan.FromHours(1), TimeProvider.System);
        var sent = Yaml.Read(issued)!;
        sent["users"]![0]!["user"]!["exec"] = Yaml.Read("{command: plugin}");
        _node.Command = async (request, job, token) =>
        {
            var text = sent.ToJsonString();
            await (isFile ? File.WriteAllTextAsync(request.Arguments[0], text, token) : job.Out.WriteAsync(text, token));
            return 0;
        };

        var run = await RunAsync(
            new([isFile ? Local("conf") : "-"])
            {
                HasResult = true,
                Result = 0,
                ReturnsKubeconfig = true,
            }
        );

        var arrived = Yaml.Read(isFile ? await File.ReadAllTextAsync(Local("conf"), Cancellation) : run.Output)!;
        var fields = arrived["users"]![0]!["user"]!.AsObject().Select(field => field.Key);
        Assert.Equal(["client-certificate-data", "client-key-data"], fields.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(true, "../cpctl-x")]
    [InlineData(true, ".profile")]
    [InlineData(false, "cpctl-x")]
    public void Receive_AFileThatTheCommandDoesNotCreate_IsRefused(bool hasResult, string name)
    {
        using var files = new TransferredFiles(new(["support"]) { HasResult = hasResult });

        Assert.Throws<CpctlException>(() => files.Receive(RemoteJobFrame.Of(FrameKind.File, name)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_WithTheRecoveryKey_TheNodeOpensTheBackupWithoutIt(bool isSent)
    {
        using var release = new ReleaseFixture("c658cfcd");
        var (key, bundle, seen) = (Local("recovery.key"), Local("today.tar.age"), new List<string>());
        var recipient = (await CommandRun.OfAsync(_workstation, "backup", "keygen", "-o", key)).Output.Trim();
        Assert.Equal(0, (await ProgramRunResult.RunAsync("age", ["-r", recipient, "-o", bundle, release.Bundle], Cancellation)).ExitCode);
        var services = new CliServices(TestConsole.Silent, TimeProvider.System, _node.Host, _node.Paths);
        _node.Command = (request, streams, token) =>
        {
            seen.AddRange(request.Arguments);
            seen.AddRange(_node.Files.Where(file => new FileInfo(file).Length > 0).Select(File.ReadAllText));
            return CommandLineRunner.RunAsync(request.Arguments, RemoteJobCommands.ServicesFor(services, request, streams), token);
        };
        var parsed = CommandTree.Build(services).Parse(["backup", "inspect", bundle, "-i", key]);
        var command = await new CommandForwarder(services, parsed, CommandPlacementTable.All["backup inspect"], []).CommandAsync(
            "cp1",
            null,
            Cancellation
        );

        // A file that is not sent counts as the node's, which is then asked for its start.
        var run = await RunAsync(isSent ? command : command with { Inputs = [] });

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(isSent ? 1 : 2, _node.Starts);
        Assert.DoesNotContain(seen, text => text == key || text.Contains("AGE-SECRET-KEY", StringComparison.Ordinal));
        await _node.JobsEndAsync();
        Assert.Empty(_node.Files);
    }

    private string Local(string name) => _workstation.Paths.At(name);

    private Task<CommandRun> RunAsync(RemoteCommand command) =>
        CommandRun.CaptureAsync(
            (output, error) =>
            {
                var streams = new CommandStdStreams(TextReader.Null, output, error, true, () => Stream.Null, () => Stream.Null);
                return new RemoteCommandRunner(command, [_way], streams, TimeProvider.System).RunAsync(Cancellation);
            }
        );
}
