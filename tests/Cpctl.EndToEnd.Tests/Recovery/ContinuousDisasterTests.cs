using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.Etcd.Client;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// A continuous backup of three nodes through a lost writer, a rotation, a restore in place, and the loss of every machine.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class ContinuousDisasterTests(FreshNodes nodes)
{
    private const string Source = $"{BackupBucket.Place} -i {BackupBucket.Key}";
    private const int WritesPerSecond = 50;

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(5);

    [Fact]
    public Task Cluster_LosesItsWriterThenDataThenAllMachines_IsRestoredEachTime() =>
        WithClusterAsync(
            async (members, bare, bucket, aws) =>
            {
                await DrillHasAMomentAsync(members[0]);
                await WriterIsLostAsync(members);
                await MistakeIsUndoneAsync(members);
                await OtherDestinationsAsync(members);

                await members[0].KubectlAsync("create secret generic early --from-literal=value=one");
                (await members[0].CpctlAsync("certs", "rotate", "encryption", "--no-wait")).EnsureSuccess();
                await RotationSteps.IsCompleteAsync(members[0], TimeSpan.FromMinutes(15));
                await members[0].KubectlAsync("create secret generic late --from-literal=value=two");
                await members[0].KubectlAsync("create configmap last");
                await BackupBucket.LoggedAsync(members[0], "created", "last");
                await Task.WhenAll(members.Select(member => member.KillAsync(Cancellation)));

                Log.Progress.Say(
                    await bare.BashAsync(
                        $"export {aws}; cpctl backup list {BackupBucket.Place}; cpctl restore {Source} --at latest --dry-run"
                    )
                );
                await bare.BashAsync($"{aws} cpctl restore {Source} --at latest --yes");
                Assert.Equal("b25l dHdv", await bare.KubectlAsync("get secrets early late -o jsonpath='{.items[*].data.value}'"));
                Assert.Equal("true", await bare.KubectlAsync("get controlplane cluster -o jsonpath='{.spec.backup.paused}'"));
            }
        );

    /// <summary>Measures, and asserts no time. The machines are switched on again, so that each round needs no new cluster.</summary>
    [Fact]
    public Task Machines_AllCutOffAtOnceTwentyTimes_TheStoreHasAPrefixOfTheWrites() =>
        WithClusterAsync(
            async (members, bare, _, aws) =>
            {
                var losses = new List<double>();
                using var access = await LoadAccess.PrepareAsync(members[0], Cancellation);
                for (var round = 0; round < 20; round++)
                {
                    using var etcd = new EtcdMemberClient(new Uri($"https://{members[round % 3].Address}:2379"), access.Etcd);
                    var acknowledged = new List<(long Revision, DateTimeOffset At)>();
                    var writing = WriteUntilItFailsAsync(etcd, acknowledged);
                    await CreateAsync(members[0], $"round{round}");
                    await BackupBucket.LoggedAsync(members[0], "created", $"round{round}");

                    // Each round ends at another point of the interval.
                    var enough = acknowledged.Count + (WritesPerSecond * 5 * round / 20);
                    await Eventually.HoldsAsync("more writes", Soon, () =>
                        Task.FromResult(acknowledged.Count >= enough ? null : "too few")
                    );
                    await Task.WhenAll(members.Select(member => member.KillAsync(Cancellation)));
                    await writing;

                    var log = await bare.BashAsync(
                        $"{aws} cpctl backup log {Source} --since {acknowledged[0].Revision} --name /load --kind '(other)' -o json"
                    );
                    long[] stored =
                    [
                        .. JsonNode.Parse(log)!["items"]!
                            .AsArray()
                            .Select(item => (long)item!["revision"]!)
                            .Where(revision => revision <= acknowledged[^1].Revision),
                    ];
                    Assert.NotEmpty(stored);
                    Assert.Equal(acknowledged.Take(stored.Length).Select(write => write.Revision), stored);
                    losses.Add((acknowledged[^1].At - acknowledged[stored.Length - 1].At).TotalSeconds);
                    Log.Progress.Say(
                        $"round {round}: {acknowledged.Count - stored.Length} of {acknowledged.Count} writes lost, {losses[^1]:0.0} s"
                    );
                    await Task.WhenAll(members.Select(member => member.StartAsync(Cancellation)));
                    await BackupBucket.ConditionAsync(members[0], "Available", "True");
                    await Eventually.HoldsAsync("every member serves", Soon, async () =>
                        (
                            await Record.ExceptionAsync(() =>
                                Task.WhenAll(
                                    members.Select(member => member.KubectlAsync("get --raw /readyz --server https://127.0.0.1:6443"))
                                )
                            )
                        )?.Message
                    );
                }

                Log.Progress.Say($"seconds of writes lost: at most {losses.Max():0.0}, on average {losses.Average():0.0}");
            }
        );

    /// <summary>Creates a ConfigMap. A request can fail while the virtual address moves.</summary>
    private static Task CreateAsync(Node node, string name) =>
        Eventually.HoldsAsync($"{name} is created", Soon, async () =>
            (await Record.ExceptionAsync(() => node.ApplyAsync($"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}")))?.Message
        );

    private static async Task WriteUntilItFailsAsync(EtcdMemberClient etcd, List<(long Revision, DateTimeOffset At)> acknowledged)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / WritesPerSecond));
        try
        {
            while (await pace.WaitForNextTickAsync(Cancellation))
                acknowledged.Add((await etcd.PutAsync("/load", new byte[256], Cancellation), TimeProvider.System.GetUtcNow()));
        }
        catch (EtcdException)
        {
            // The machines are off.
        }
    }

    private static async Task DrillHasAMomentAsync(Node node)
    {
        await node.ApplyAsync("apiVersion: cpctl.dev/v1beta1\nkind: EtcdBackup\nmetadata: {name: drilled}\nspec: {drill: true}");
        await Eventually.HoldsAsync("the drill ends", Soon, async () =>
            (await node.GetAsync("etcdbackups", "drilled"))["status"]?["drill"] is null ? "not yet" : null
        );
        var drill = (await node.GetAsync("etcdbackups", "drilled"))["status"]!["drill"]!;
        Log.Progress.Say($"{drill["message"]}");
        Assert.True((bool)drill["passed"]!);
        Assert.Contains("a random moment is revision", (string)drill["message"]!, StringComparison.Ordinal);
    }

    private static async Task WriterIsLostAsync(Node[] members)
    {
        var name = await members[0].KubectlAsync("get controlplane cluster -o jsonpath='{.status.backup.writer.node}'");
        var (writer, other) = (members.Single(member => member.Name == name), members.First(member => member.Name != name));
        await writer.KillAsync(Cancellation);
        await CreateAsync(other, "meanwhile");
        var lost = TimeProvider.System.GetTimestamp();

        await BackupBucket.LoggedAsync(other, "created", "meanwhile");

        Log.Progress.Say($"another node has stored the write after {TimeProvider.System.GetElapsedTime(lost).TotalSeconds:0} s");
        Assert.Single(JsonNode.Parse(await other.BashAsync($"cpctl backup list {BackupBucket.Place} -o json"))!["spans"]!.AsArray());
        await writer.StartAsync(Cancellation);
        await ControlPlaneHealth.IsWholeAsync(members);
    }

    private static async Task MistakeIsUndoneAsync(Node[] members)
    {
        var node = members[0];
        await node.KubectlAsync("create configmap precious --from-literal=price=7");
        await node.KubectlAsync("delete configmap precious");
        await node.KubectlAsync("create configmap afterwards");
        var deleted = await BackupBucket.LoggedAsync(node, "deleted", "precious");

        await node.BashAsync($"cpctl restore {Source} --at {deleted - 1} --in-place --yes");

        Assert.Equal("7", await node.KubectlAsync("get configmaps precious afterwards --ignore-not-found -o jsonpath='{..data.price}'"));
        Assert.Empty(await node.KubectlAsync("get configmap afterwards --ignore-not-found"));
        await ControlPlaneHealth.IsWholeAsync(members);
        await node.KubectlAsync("create configmap restored");
        Assert.True(await BackupBucket.LoggedAsync(node, "created", "restored") > 1_000_000_000);
    }

    /// <summary>A directory gets the changes too, and a bucket that does not exist holds up neither.</summary>
    private static async Task OtherDestinationsAsync(Node[] members)
    {
        var edit = new ControlPlaneEdit(members[0]);
        var missing = (await edit.ReadAsync(Cancellation))["spec"]!["backup"]!["destination"]!.DeepClone();
        missing["s3"]!["bucket"] = "missing";
        JsonArray others = [new JsonObject { ["directory"] = "/srv/backups" }, missing];
        await edit.SetAsync("backup", "additionalDestinations", others, Cancellation);
        await CreateAsync(members[0], "everywhere");
        await BackupBucket.LoggedAsync(members[0], "created", "everywhere");

        await Eventually.HoldsAsync("a node's directory has a span, and the status names the missing bucket", Soon, async () =>
        {
            var lists = await Task.WhenAll(members.Select(member => member.CpctlAsync("backup", "list", "/srv/backups")));
            var shown = string.Concat(lists.Select(list => list.Output)) + (await members[0].CpctlAsync("status")).Output;
            return shown.Contains("ANY MOMENT FROM", StringComparison.Ordinal) && shown.Contains("s3://missing", StringComparison.Ordinal)
                ? null
                : shown;
        });
        Log.Progress.Say((await members[0].CpctlAsync("status")).Output);
        await edit.SetAsync("backup", "additionalDestinations", null, Cancellation);
        await BackupBucket.ConditionAsync(members[0], "ChangesStored", "True");
    }

    /// <param name="test">Gets the nodes, a bare machine, the bucket, and the variables with which that machine reaches it.</param>
    private Task WithClusterAsync(Func<Node[], Node, BackupBucket, string, Task> test) =>
        nodes.WithNodesAsync(["moment1", "moment2", "moment3", "moment4"], async all =>
        {
            await nodes.VirtualAddressInstaller.BootstrapAsync(all[0], QuickRollouts.Configure, Cancellation);
            await nodes.VirtualAddressInstaller.JoinAsync(all[0], all[1..3], cancellationToken: Cancellation);
            using var bucket = await BackupBucket.StartAsync(all[0]);
            foreach (var other in all[1..3])
                await CarriedFiles.CarryAsync(all[0], other, BackupBucket.Key);
            await test(all[..3], all[3], bucket, await bucket.OpenToAsync(all[0], all[3]));
        });
}
