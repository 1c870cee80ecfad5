using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>Runs the <see cref="CommandTour"/>. The test never calls cpctl on the node, and reports all failures at its end.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class EveryCommandTests(FreshNodes fresh)
{
    private const string Pool = """
        ---
        apiVersion: cpctl.dev/v1beta1
        kind: NodePool
        metadata: {name: batch}
        spec: {labels: {example.org/use: batch}}
        """;

    private const string RecoveryKey = "AGE-SECRET-KEY-1[0-9A-Z]{58}";

    /// <summary>A field of the file keys that a node does get. Seeing it shows that the watch sees files that exist only briefly.</summary>
    private const string FileKeys = "lastSegments";

    /// <summary>Twice a second, searches the small new files wherever a command could keep one, and logs what it finds.</summary>
    private const string Watch = $$"""
        export LC_ALL=C
        while sleep 0.5; do
          find /run /dev/shm /etc /home /root /tmp /var/cache /var/tmp /var/lib/cpctl* -xdev -type f -size -129k -cnewer /opt/watch-keys \
            -exec grep -aHosE '{{RecoveryKey}}|{{FileKeys}}' {} + 2> /dev/null
        done >> /var/log/watch-keys
        """;

    /// <summary>Lists every file since the start that has the key: the watch's log, journals, and etcd's archived data too.</summary>
    private const string Sweep = $$"""
        export LC_ALL=C
        find / \( -path /proc -o -path /sys \) -prune -o -type f -cnewer /opt/watch-keys -exec grep -lsE '{{RecoveryKey}}' {} + || true
        """;

    [Fact]
    public Task EveryCommand_FromTheWorkstation_WorksByKubeconfigAndBySsh_AndNoNodeGetsTheRecoveryKey() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var node = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            await node.WriteFileAsync("/opt/watch-keys", Watch, Cancellation);
            await node.BashAsync("systemd-run --unit=watch-keys bash /opt/watch-keys");
            var tour = new TourRun(workstation);
            await InstallAsync(workstation, tour, node);
            foreach (var step in CommandTour.Offline)
                await tour.RunAsync(step);

            await tour.RunAllAsync(CommandTour.Independent, overSsh: false);
            await tour.ServeAsync(CommandTour.Ui, overSsh: false, _ => Task.CompletedTask);
            await UndeleteAsync(tour, node, overSsh: false);
            await OpenAsync(workstation, tour, node, overSsh: false);

            await CloseApiAsync(node, "prerouting", "iifname eth0");
            await tour.RunAllAsync(CommandTour.Independent.Where(step => step.Reach == Reach.NeedsApi), overSsh: true);
            await UndeleteAsync(tour, node, overSsh: true);
            await node.BashAsync("nft delete table inet closed");

            await tour.CheckAsync("delete the ConfigMap", () => node.KubectlAsync("delete configmap kept"));
            await tour.RunAsync(CommandTour.InPlace);
            await tour.CheckAsync("the ConfigMap is back", () => node.KubectlAsync("get configmap kept"));

            await CloseApiAsync(node, "prerouting", "");
            await CloseApiAsync(node, "output", "");
            await tour.CheckAsync("the API is down", () => Assert.ThrowsAsync<CommandException>(() => node.KubectlAsync("get nodes")));
            await tour.RunAllAsync(CommandTour.Independent.Where(step => step.Reach == Reach.WithoutApi), overSsh: true);
            await OpenAsync(workstation, tour, node, overSsh: true);
            foreach (var step in CommandTour.End)
                await tour.RunAsync(step);
            await tour.RunAsync(CommandTour.OnBareHost, overSsh: true);

            await tour.CheckAsync("the node is gone", () => node.BashAsync("test ! -e /var/lib/cpctl/node.json && ! pgrep -a '^etcd$'"));
            await tour.CheckAsync("no file ever had the recovery key", async () =>
            {
                await node.BashAsync("systemctl is-active watch-keys && systemctl stop watch-keys");
                Assert.Contains($".keys:{FileKeys}", await node.BashAsync("sort -u /var/log/watch-keys"), StringComparison.Ordinal);
                Assert.Equal("", await node.BashAsync(Sweep));
            });
            Assert.True(!tour.Failures.Any(), string.Join("\n\n", tour.Failures));
            Assert.Empty(tour.Missing);
        });

    /// <summary>Redirects new connections from the API servers' ports to one on which nothing listens, so they fail at once.</summary>
    private static Task<string> CloseApiAsync(Node node, string hook, string match) =>
        node.BashAsync(
            $$"""
            set -e
            nft add table inet closed
            nft add chain inet closed {{hook}} '{ type nat hook {{hook}} priority -150; }'
            nft add rule inet closed {{hook}} {{match}} tcp dport 6443-6445 redirect to :9
            """
        );

    private static async Task UndeleteAsync(TourRun tour, Node node, bool overSsh)
    {
        await tour.CheckAsync("delete the ConfigMap", () => node.KubectlAsync("delete configmap kept"));
        foreach (var step in CommandTour.Undeletion)
            await tour.RunAsync(step, overSsh);
        await tour.CheckAsync("the ConfigMap is back", () => node.KubectlAsync("get configmap kept"));
    }

    /// <summary>Creates a cluster with a continuous backup and the ConfigMap "kept", and the files that the steps name.</summary>
    private async Task InstallAsync(SshWorkstation workstation, TourRun tour, Node node)
    {
        var recipient = (await tour.RunAsync(CommandTour.Keygen))?.Trim();
        await workstation.WriteAsync(
            [node],
            (spec, _) =>
            {
                spec.Remove("virtualIP");
                spec.Remove("podNetwork"); // `cpctl eject` refuses both.
                spec["controlPlaneEndpoint"] = $"{node.Address}:6443";
                spec["backup"] = new JsonObject
                {
                    ["schedule"] = "0 */6 * * *",
                    ["recipients"] = new JsonArray(recipient),
                    ["destination"] = new JsonObject { ["directory"] = "/srv/backups" },
                    ["continuous"] = new JsonObject(),
                };
            },
            Pool
        );
        File.Copy(workstation.FilePath, workstation.PathOf("other.yaml"));
        await tour.RunAsync(CommandTour.Apply);
        Assert.True(!tour.Failures.Any(), string.Join("\n\n", tour.Failures));
        await node.KubectlAsync("create configmap kept --from-literal=colour=blue");

        var (secretKey, publicKey) = (workstation.PathOf("release.key"), workstation.PathOf("release.pub"));
        (await new Command("minisign", "-G", "-W", "-s", secretKey, "-p", publicKey).RunAsync(Cancellation)).EnsureSuccess();
        tour.Values["{public-key}"] = (await File.ReadAllLinesAsync(publicKey, Cancellation))[^1];
        tour.Values["{address}"] = node.Address;
        tour.Values["{version}"] = fresh.Toolchain.Kubernetes.Version;
        tour.Values["{kubelet}"] = fresh.Toolchain.Kubernetes.Binary("kubelet");
        tour.Values["{image}"] = fresh.Toolchain.CpctlImage!.Path;
        await tour.CheckAsync("apply has fetched a bundle, and changes are stored", () =>
        {
            var copy = Assert.Single(Directory.GetFiles(workstation.PathOf("cluster.backups"), "*.age"));
            (tour.Values["{copy}"], tour.Values["{bundle}"]) = (copy, $"/srv/backups/{Path.GetFileName(copy)}");
            return node.ChangesAreStoredAsync(TimeSpan.FromMinutes(2));
        });
    }

    /// <summary>Reads the open backup with this machine's kubectl, and checks that nothing of it stays.</summary>
    private async Task OpenAsync(SshWorkstation workstation, TourRun tour, Node node, bool overSsh)
    {
        var kubeconfig = "";
        await tour.ServeAsync(CommandTour.Open, overSsh, async line =>
        {
            kubeconfig = line[CommandTour.Open.Says.Length..];
            (await KubectlAsync("get configmap kept -o jsonpath={.data.colour}")).Says(0, "blue");
            (await KubectlAsync("delete configmap kept")).Says(1, "Forbidden");
            (await KubectlAsync("get configmap kept --token wrong")).Says(1, "You must be logged in");
        });
        await tour.CheckAsync("the backup is closed", () =>
        {
            Assert.False(File.Exists(kubeconfig));
            return node.BashAsync("test ! -e /var/lib/cpctl/drill-open");
        });

        Task<CommandResult> KubectlAsync(string line)
        {
            string[] options = [$"--kubeconfig={kubeconfig}", $"--cache-dir={workstation.PathOf("cache")}", "--namespace=default"];
            return new Command("timeout", ["60", fresh.Toolchain.Kubernetes.Binary("kubectl"), .. line.Split(' '), .. options]).RunAsync(
                Cancellation
            );
        }
    }
}
