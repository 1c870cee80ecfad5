using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.NodeLocal.Tests.Kubelets;

/// <summary>Runs the kubelet's guard script in a real shell on a node's files.</summary>
[Trait("Category", "Unit")]
public sealed class KubeletRollbackScriptTests : IDisposable
{
    private const string Bad = "resolvConf: /missing\n";
    private const string Good = "resolvConf: /etc/resolv.conf\n";

    private readonly TemporaryNode _node = new();

    public KubeletRollbackScriptTests()
    {
        AtomicFile.Write(Paths.KubeletConfigFile, Bad, FileModes.Secret);
        AtomicFile.Write(Paths.KubeletGuardFile, KubeletRollbackScript.Script(Paths, path => path, "/bin/true"), FileModes.Public);
        DirectoryCreator.Ensure(Paths.RunDirectory);
    }

    private NodePaths Paths => _node.Paths;

    private string Config => File.ReadAllText(Paths.KubeletConfigFile);

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task BeforeStart_BootedOnTrial_TheProvedFilesAreThereAgain()
    {
        PutProvedAside();

        await RunAsync("before-start");

        Assert.Equal((Good, FileModes.Secret), (Config, File.GetUnixFileMode(Paths.KubeletConfigFile)));
        Assert.True(Directory.Exists(Paths.KubeletProvedDirectory)); // the restarted agent removes it
    }

    [Fact]
    public async Task BeforeStart_OnTrial_TheNewFilesStay()
    {
        PutProvedAside();
        Mark(overdue: long.MaxValue / 2);

        await RunAsync("before-start");

        Assert.Equal(Bad, Config);
    }

    [Fact]
    public async Task BeforeStart_NothingOnTrial_NothingIsTouched()
    {
        await RunAsync("before-start");

        Assert.Equal(Bad, Config);
    }

    /// <summary>/bin/echo stands for a kubelet from an image, /bin/true for the machine's own.</summary>
    [Theory]
    [InlineData(null, "/bin/true\n")]
    [InlineData("/bin/echo", "/bin/echo\n")]
    [InlineData("/nonexistent/kubelet", "/bin/true\n")]
    public async Task BeforeStart_NotesTheProgramThatStarts(string? program, string expected)
    {
        var lines = program is null ? "" : $"CPCTL_KUBELET=\"{program}\"\n";
        AtomicFile.Write(Paths.KubeletEnvironmentFile, $"CPCTL_KUBELET_ARGS=\"--a=b --c\"\n{lines}", FileModes.Secret);

        await RunAsync("before-start");

        Assert.StartsWith(expected, File.ReadAllText(Paths.KubeletStartedFile), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_Overdue_AsksForARestartThatPutsThemBack()
    {
        PutProvedAside();
        Mark(overdue: 0);

        await RunAsync("watch");
        await RunAsync("before-start");

        Assert.True(File.Exists(Paths.KubeletRestartFile));
        Assert.Equal("0 7\n", File.ReadAllText(Paths.KubeletPutBackFile));
        Assert.Equal(Good, Config);
    }

    [Fact]
    public async Task Watch_TheAgentEndedTheTrial_EndsToo()
    {
        await RunAsync("watch");

        Assert.False(File.Exists(Paths.KubeletRestartFile));
    }

    private void PutProvedAside() => AtomicFile.Write(Path.Combine(Paths.KubeletProvedDirectory, "config.yaml"), Good, FileModes.Secret);

    private void Mark(long overdue) => File.WriteAllText(Paths.KubeletTrialFile, FormattableString.Invariant($"{overdue} 7\n"));

    private async Task RunAsync(string verb)
    {
        var run = await ProgramRunResult.RunAsync("sh", [Paths.KubeletGuardFile, verb], TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Error);
    }
}
