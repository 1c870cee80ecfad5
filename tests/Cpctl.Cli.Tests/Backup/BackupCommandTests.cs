using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Age;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Backup;

[Trait("Category", "Unit")]
public sealed class BackupCommandTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    private string KeyFile => _node.Paths.At("tmp/recovery.key");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Keygen_NewFile_IsSecretAndPrintsItsRecipientAlone()
    {
        var run = await RunAsync("keygen", "-o", KeyFile);

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(KeyFile));
        var key = Assert.Single(AgeIdentity.ParseFile(await File.ReadAllTextAsync(KeyFile, TestContext.Current.CancellationToken)));
        Assert.Equal($"{key.Recipient}\n", run.Output);
    }

    [Fact]
    public async Task Keygen_FileIsThere_IsRefused()
    {
        TemporaryNode.Write(KeyFile, "precious");

        Assert.Equal(3, (await RunAsync("keygen", "-o", KeyFile)).ExitCode);
        Assert.Equal("precious", await File.ReadAllTextAsync(KeyFile, TestContext.Current.CancellationToken));
    }

    /// <summary>The node has no etcd, so the command ends with 2 once it has recipients.</summary>
    [Theory]
    [InlineData("recipients", 0, 2, "using the recipients of spec.backup\n")]
    [InlineData("recipients", 60, 2, "as this node last saw it")]
    [InlineData("plaintext", 0, 3, "add --plaintext")]
    [InlineData("damaged", 0, 3, "no recipient was given")]
    [InlineData("missing", 0, 3, "cpctl backup keygen")]
    public async Task Create_NoRecipient_TakesThoseOfTheSpec(string spec, int minutesOld, int code, string said)
    {
        BackupSpec backup =
            spec == "plaintext" ? new() { Plaintext = true } : new() { Recipients = [AgeIdentity.Create().Recipient.ToString()] };
        var then = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddMinutes(-minutesOld));
        if (spec != "missing")
            new ControlPlaneDiskCopy(_node.Paths, then).Keep(new ControlPlane { Spec = new() { Backup = backup } });
        if (spec == "damaged")
            TemporaryNode.Write(_node.Paths.ControlPlaneFile, "{");

        var run = await RunAsync("create");

        run.AssertError(code, said);
    }

    [Fact]
    public async Task Create_MistypedRecipient_IsBadInput()
    {
        var recipient = AgeIdentity.Create().Recipient.ToString();
        var run = await RunAsync("create", "--recipient", recipient[..^1] + (recipient[^1] == 'q' ? 'p' : 'q'));

        run.AssertError(2, "not a valid recipient");
    }

    [Fact]
    public async Task Create_PlaintextForSomebody_IsBadInput() =>
        Assert.Equal(2, (await RunAsync("create", "--plaintext", "-r", AgeIdentity.Create().Recipient.ToString())).ExitCode);

    [Fact]
    public async Task Create_NoControlPlaneNode_IsBadInput() => Assert.Equal(2, (await RunAsync("create", "--plaintext")).ExitCode);

    [Theory]
    [InlineData("inspect")]
    [InlineData("verify")]
    public async Task Read_EncryptedWithoutAKey_AsksForOne(string command)
    {
        var file = TemporaryNode.Write(_node.Paths.At("tmp/backup"), "age-encryption.org/v1\n");

        var run = await RunAsync(command, file);

        run.AssertError(2, "--identity");
    }

    [Fact]
    public async Task Verify_CutOffBundle_IsNoGoodBackup()
    {
        await RunAsync("keygen", "-o", KeyFile);
        var file = TemporaryNode.Write(_node.Paths.At("tmp/backup"), "age-encryption.org/v1\n-> X25519 ");

        var run = await RunAsync("verify", file, "--identity", KeyFile);

        run.AssertError(1, "ends too early");
    }

    [Fact]
    public async Task Verify_KeyFileWithoutKey_IsBadInputAndDoesNotShowIt()
    {
        var key = TemporaryNode.Write(KeyFile, "AGE-SECRET-KEY-1NOT\n");
        var file = TemporaryNode.Write(_node.Paths.At("tmp/backup"), "age-encryption.org/v1\n");

        var run = await RunAsync("verify", file, "--identity", key);

        Assert.Equal(2, run.ExitCode);
        Assert.DoesNotContain("1NOT", run.Error, StringComparison.Ordinal);
    }

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_node, ["backup", .. arguments]);
}
