using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Config;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Config;

[Trait("Category", "Unit")]
public sealed class ConfigCommandTests : IDisposable
{
    private const string Head = "apiVersion: cpctl.dev/v1beta1\nkind: ControlPlane\nspec:\n  version: v1.28.4\n";

    /// <summary>A YAML comment with characters that must not reach a terminal.</summary>
    private const string Comment = "# Production \u26a0\ufe0f\r\n";

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Validate_GoodFile_SaysSo()
    {
        var run = await RunAsync("validate", Write(Head));

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains("is valid: Kubernetes v1.28.4", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_Schedule_PrintsItsNextThreeTimes()
    {
        var run = await RunAsync(
            "validate",
            Write(Head + "  backup: {schedule: 0 3 30 2 1, plaintext: true, destination: {directory: /srv/backups}}\n")
        );

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"\n  next: (Mon \d{4}-02-\d\dT03:00:00Z(, |\n)){3}$", run.Output);
    }

    [Fact]
    public void ScheduleText_BackupsDrillsAndWindows_AreInTheirTimeZones()
    {
        var spec = new ControlPlaneSpec
        {
            Backup = new BackupSpec
            {
                Schedule = "0 3 1 * 0",
                TimeZone = "Europe/Berlin",
                Drill = new RestoreDrillSpec { Schedule = "0 5 1 * *" },
            },
            Updates = new UpdatesSpec { Windows = [new UpdateWindow { Schedule = "0 22 * * 6" }] },
        };

        Assert.Equal(
            [
                "spec.backup.schedule \"0 3 1 * 0\" (Europe/Berlin; either day field is enough)",
                "  next: Sun 2027-03-21T03:00:00+01:00, Sun 2027-03-28T03:00:00+02:00, Thu 2027-04-01T03:00:00+02:00",
                "spec.backup.drill.schedule \"0 5 1 * *\" (Europe/Berlin)",
                "  next: Thu 2027-04-01T05:00:00+02:00, Sat 2027-05-01T05:00:00+02:00, Tue 2027-06-01T05:00:00+02:00",
                "spec.updates.windows[0].schedule \"0 22 * * 6\" (UTC)",
                "  next: Sat 2027-03-20T22:00:00Z, Sat 2027-03-27T22:00:00Z, Sat 2027-04-03T22:00:00Z",
            ],
            CronScheduleFormatter.Lines(spec, new DateTimeOffset(2027, 3, 15, 0, 0, 0, TimeSpan.Zero))
        );
    }

    [Fact]
    public async Task Migrate_FileOfTheEarlierVersion_HasNoNoteAfterwards()
    {
        var text = Comment + Head.Replace("v1beta1", "v1alpha1", StringComparison.Ordinal);
        var earlier = Write(text);
        var before = await RunAsync("validate", earlier);
        before.AssertError(0, "note: ", "`cpctl config migrate`");

        var run = await RunAsync("migrate", earlier);

        Assert.Equal((0, Comment + Head), (run.ExitCode, run.Output));
        Assert.Equal("Migrated 1 object to cpctl.dev/v1beta1.", run.Error.Trim());
        Assert.Equal("", (await RunAsync("validate", Write(run.Output))).Error);
    }

    [Fact]
    public async Task Migrate_NoYaml_NamesTheLineAndExitsWith2()
    {
        var run = await RunAsync("migrate", Write("kind: ControlPlane\nspec: @\n"));

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.Contains("line 2", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Head + "  colour: blue\n  rollout: {paused: maybe}\n", "cluster.yaml:5:", "cluster.yaml:6:")]
    [InlineData(
        Head + "  apiServer:\n    extraArgs: {etcd-prefix: /k}\n    featureGates:\n      NoSuchGate: true\n",
        "cluster.yaml:6:",
        "cluster.yaml:8:"
    )]
    public async Task Validate_Problems_AreThoseOfBootstrapWithTheirLines(string text, params string[] lines)
    {
        var file = Write(text);
        var run = await RunAsync("validate", file);

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.All(lines, line => Assert.Contains(line, run.Error, StringComparison.Ordinal));
        Assert.Equal((await CommandRun.OfAsync(_node, "bootstrap", "--config", file)).Error, run.Error);
    }

    [Fact]
    public async Task Print_File_IsCompleteAndValidAndStaysTheSame()
    {
        var run = await RunAsync("print", Write(Head), "--node-ip", "10.0.0.7");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal("cpctl.dev/v1beta1", (string?)Yaml.Read(run.Output)!["apiVersion"]);
        var spec = Yaml.Read(run.Output)!["spec"]!;
        Assert.Equal(
            ("10.0.0.7:6443", "10.244.0.0/16"),
            ((string?)spec["controlPlaneEndpoint"], (string?)spec["networking"]!["podSubnet"])
        );
        Assert.Equal((true, "5m"), ((bool?)spec["kubeProxy"]!["enabled"], (string?)spec["rollout"]!["verifyTimeout"]));
        var again = Write(run.Output);
        Assert.Equal(0, (await RunAsync("validate", again)).ExitCode);
        Assert.Equal(run.Output, (await RunAsync("print", again)).Output);
    }

    [Fact]
    public async Task Print_ValuesOfThisMachine_AreNamed()
    {
        var run = await RunAsync("print", Write(Head));

        Assert.Contains("spec.controlPlaneEndpoint is the address of this machine", run.Error, StringComparison.Ordinal);
        Assert.Contains("spec.images.cpctl is not set", run.Error, StringComparison.Ordinal);
    }

    private string Write(string text) => TemporaryNode.Write(_node.Paths.At("cluster.yaml"), text);

    private Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(_node, ["config", .. arguments]);
}
