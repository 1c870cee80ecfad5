using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Overview;
using Cpctl.Cluster.History;
using Cpctl.Cluster.Status;
using Cpctl.Overview.Views;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Cli.Tests.Overview;

[Trait("Category", "Unit")]
public sealed class StatusScreenRendererTests
{
    [Fact]
    public void Screen_OfARotation_HasItsStepsTheGateAndTheBackup()
    {
        var step = new HistoryEntry("rotation/1", "rotation", "rotation of ca", null);
        var picture = Picture(2, cluster =>
        {
            cluster.Status!.Rotation = new()
            {
                Name = "ca",
                Step = "Reissuing",
                Waiting = "cp2 has old certificates",
            };
            cluster.Status.Gate = new()
            {
                Holder = new()
                {
                    Node = "cp1",
                    Reason = "a reboot",
                    Since = Now.AddSeconds(-9),
                },
                Waiting =
                [
                    new()
                    {
                        Node = "cp2",
                        Reason = "a restart",
                        WaitsFor = "cp1 is down",
                    },
                ],
            };
        }) with { History = [step with { Step = "Trusting", From = Now.AddSeconds(-100), Until = Now.AddSeconds(-30) }, step with { Step = "Reissuing", From = Now.AddSeconds(-30) }], Backups = new(Now.AddMinutes(-125), null, Now.AddSeconds(-4), true, [], []) };

        Assert.EndsWith(
            """
            rotation of ca
              Trusting: took 1m10s
              Reissuing: for 30s: cp2 has old certificates

            gate: cp1 holds it for a reboot, taken 9s ago
              cp2 waits with a restart: cp1 is down
            backup: the newest is 2h5m old; changes are stored up to 4s ago
            """,
            string.Join('\n', StatusScreenRenderer.Of(new(picture, Now, null), Now, 80, 24)),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(80, 24)]
    [InlineData(200, 60)]
    [InlineData(30, 8)]
    [InlineData(1, 1)]
    public void Screen_OfSevenNodesInTrouble_FitsTheWindowWithoutControlCharacters(int width, int height)
    {
        var picture = Picture(7);
        picture = picture with
        {
            Status = picture.Status with { Problems = [.. Enumerable.Repeat($"\e[2J{new string('x', 90)} y\nz", 30)] },
        };

        var lines = StatusScreenRenderer.Of(new(picture, Now, "away\e[2J"), Now.AddSeconds(5), width, height);

        Assert.InRange(lines.Count, 1, height);
        Assert.All(lines, line => Assert.True(line.Length <= width && !line.Any(char.IsControl), line));
        Assert.Equal(height >= 24, lines.Any(line => line.StartsWith("backup:", StringComparison.Ordinal)));
        Assert.Equal(width > 1, lines[0].StartsWith("NO CONNECTION for 5s", StringComparison.Ordinal));
    }

    [Fact]
    public void Changes_OfAFaultAndAnOutage_AreOneLineEach()
    {
        var (changes, well) = (new StatusChangeFormatter(), Picture(1));
        var ill = well with { Status = well.Status with { Health = ClusterHealthState.Degraded, Problems = ["the disk is full"] } };

        Assert.Contains("node cp1: ready, revision 3, etcd leader, components 1/1", changes.Next(new(well, Now, null)));
        Assert.Empty(changes.Next(new(well, Now.AddSeconds(2), null)));
        Assert.Equal(["health: degraded", "problem: the disk is full"], changes.Next(new(ill, Now, null)));
        Assert.Equal(["connection lost: refused"], changes.Next(new(ill, Now, "refused")));
        Assert.Empty(changes.Next(new(ill, Now, "timeout")));
        Assert.Equal(
            ["connected: the API server answers", "health: healthy", "resolved: the disk is full"],
            changes.Next(new(well, Now, null))
        );
    }

    private static ClusterOverview Picture(int count, Action<ControlPlane>? change = null)
    {
        var (cluster, nodes) = (
            ReportedControlPlane(),
            Enumerable.Range(1, count).Select(number => ReportedCluster.Node($"cp{number}")).ToList()
        );
        change?.Invoke(cluster);
        return new()
        {
            Status = StatusReportBuilder.OfCluster(cluster, nodes, Now),
            Rollout = new(3, RolloutPhase.Complete, "done", false, []),
        };
    }
}
