using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary><c>cpctl apply</c> on machines with a real sshd and sudo.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class ApplyTests(FreshNodes fresh)
{
    private const string Pool = """
        ---
        apiVersion: cpctl.dev/v1beta1
        kind: NodePool
        metadata: {name: batch}
        spec: {labels: {example.org/use: batch}}
        """;

    /// <summary>A file name that would run a command, or end a quotation, in a careless remote command.</summary>
    private const string Hostile = "it's \"$(touch ran)\" `touch ran`.tar";

    [Fact]
    public Task Apply_BareMachines_BecomeAVerifiedClusterThatFollowsTheFile() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: true, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: true, Cancellation);
            await cp1.BashAsync(
                "echo 'error: authorized use only' > /etc/banner; echo 'Banner /etc/banner' > /etc/ssh/sshd_config.d/banner.conf; "
                    + "echo 'printf hello; echo noise >&2' > /home/admin/.ssh/rc; systemctl restart ssh"
            );
            File.Copy(fresh.Toolchain.CpctlImage!.Path, workstation.PathOf(Hostile));
            await File.WriteAllTextAsync(
                workstation.PathOf("extra.yaml"),
                "{apiVersion: v1, kind: Namespace, metadata: {name: extra}}",
                Cancellation
            );
            await WriteAsync([cp1, w1], (_, _) => { });
            await SetPasswordAsync("");
            (await workstation.ApplyAsync()).Says(2, "no registry in it has credentials");
            await SetPasswordAsync("first");

            (await workstation.ApplyAsync("--dry-run")).Says(
                0,
                "cpctl, images, packages, containerd, kubelet, bootstrap",
                "Nothing was changed."
            );
            Assert.Equal("", await cp1.BashAsync("command -v cpctl containerd kubelet || true"));
            Assert.False(File.Exists(workstation.PathOf("recovery.key")));

            (await workstation.ApplyAsync()).Says(0, "kubelet, join", "The cluster passed `cpctl verify`.");
            var kubectl = new Command(
                fresh.Toolchain.Kubernetes.Binary("kubectl"),
                "--kubeconfig",
                workstation.PathOf("cluster.kubeconfig"),
                "get",
                "namespace",
                "extra"
            );
            (await kubectl.RunAsync(Cancellation)).EnsureSuccess();
            var labels = (await cp1.GetAsync("nodes", "w1"))["metadata"]!["labels"]!;
            Assert.Equal(("batch", "b"), ((string?)labels["example.org/use"], (string?)labels["topology.kubernetes.io/zone"]));
            var recipient = (string)(await cp1.ControlPlaneAsync())["spec"]!["backup"]!["recipients"]![0]!;
            Assert.Contains(
                recipient,
                await File.ReadAllTextAsync(workstation.PathOf("recovery.key"), Cancellation),
                StringComparison.Ordinal
            );

            var generation = await GenerationAsync();
            (await workstation.ApplyAsync()).Says(0, "Nothing was changed.");
            Assert.Equal(generation, await GenerationAsync());

            (await workstation.CpctlAsync("etcd", "members", "--host", $"admin@{cp1.Address}", "-o", "json")).Says(0, "\"cp1\"");
            (await workstation.CpctlAsync("etcd", "defrag", Hostile, "--dry-run", $"--host=admin@{cp1.Address}")).Says(2, Hostile);
            Assert.Equal("", await cp1.BashAsync("ls /ran /home/admin/ran 2>/dev/null || true"));

            await WriteAsync([cp1], (spec, hosts) =>
            {
                spec["archives"] = new JsonObject { ["prune"] = false };
                hosts["proxy"] = new JsonObject { ["url"] = "http://127.0.0.1:3128" };
            });
            await SetPasswordAsync("second");
            (await workstation.ApplyAsync()).Says(
                0,
                "archives",
                "registry credentials",
                "Node w1",
                "--prune removes it",
                "The rollout is complete."
            );
            await Eventually.HoldsAsync("the worker has the password", TimeSpan.FromMinutes(3), async () =>
                (await w1.BashAsync("cat /var/lib/kubelet/config.json")).Contains("second", StringComparison.Ordinal) ? null : "it has not"
            );
            Assert.False((bool)(await cp1.ControlPlaneAsync())["spec"]!["archives"]!["prune"]!);
            await cp1.BashAsync("grep -qa HTTPS_PROXY=http://127.0.0.1:3128 /proc/$(pidof containerd)/environ");

            // etcd's log shows that the runtime's restart held the grant.
            await cp1.BashAsync("""grep -qa '"holder":{"claim":{[^}]*"RuntimeRestart"' /var/lib/etcd/member/wal/*.wal""");

            // An earlier release has left the cluster without the mark.
            await cp1.KubectlAsync("annotate controlplane cluster cpctl.dev/follows-credentials-");
            await SetPasswordAsync("");
            (await workstation.ApplyAsync("--prune", "--dry-run")).Says(
                0,
                $"node w1 ({w1.Address}): removed",
                "no registry in it has credentials"
            );
            await SetPasswordAsync("first");
            Assert.Equal("cp1 w1", await cp1.NodeNamesAsync());
            (await workstation.ApplyAsync("--prune")).Says(
                0,
                "draining node w1",
                "keeps its registry credentials",
                "The cluster passed `cpctl verify`."
            );
            Assert.Equal("cp1", await cp1.NodeNamesAsync());

            Task SetPasswordAsync(string password) =>
                File.WriteAllTextAsync(
                    workstation.PathOf("config.json"),
                    $$"""{"auths": {"registry.example.org": {"password": "{{password}}"} } }""",
                    Cancellation
                );

            async Task<long> GenerationAsync() => (long)(await cp1.ControlPlaneAsync())["metadata"]!["generation"]!;

            Task WriteAsync(Node[] nodes, Action<JsonObject, JsonObject> change) =>
                workstation.WriteAsync(
                    nodes,
                    (spec, hosts) =>
                    {
                        hosts["images"] = new JsonArray(Hostile);
                        hosts["manifests"] = new JsonArray("extra.yaml");
                        hosts["registryCredentials"] = "config.json";
                        if (hosts["hosts"] is JsonArray and [_, JsonObject worker])
                            (worker["pool"], worker["zone"]) = ("batch", "b");
                        change(spec, hosts);
                    },
                    Pool
                );
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Apply_TheFileGetsAnotherEndpointAndOtherRoles_TheClusterFollows() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: false, Cancellation);
            await workstation.WriteAsync([cp1]);
            (await workstation.ApplyAsync()).Says(0);

            await workstation.WriteAsync([cp1], (spec, _) =>
            {
                spec.Remove("virtualIP");
                spec.Remove("controlPlaneEndpoint");
            });
            (await workstation.ApplyAsync()).Says(0, $"endpoint {cp1.Address}:6443");
            Assert.Null((await cp1.ControlPlaneAsync())["spec"]!["virtualIP"]);
            var kubeconfig = await File.ReadAllTextAsync(workstation.PathOf("cluster.kubeconfig"), Cancellation);
            Assert.Contains($"https://{cp1.Address}:6443", kubeconfig, StringComparison.Ordinal);

            await workstation.WriteAsync([cp1, w1]);
            (await workstation.ApplyAsync()).Says(0, $"endpoint {fresh.VirtualAddress}:6443", "The cluster passed `cpctl verify`.");

            await workstation.WriteAsync([cp1, w1], (_, hosts) =>
            {
                hosts["hosts"]![0]!["role"] = "worker";
                hosts["hosts"]![1]!["role"] = "control-plane";
            });
            (await workstation.ApplyAsync()).Says(0, "promote", "demote");
            Assert.Equal("worker", (string?)(await w1.GetAsync("controlplanenodes", "cp1"))["spec"]!["role"]);
            (await workstation.ApplyAsync()).Says(0, "Nothing was changed.");
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Apply_HostWithoutPackageSourcesBehindAJumpHost_GetsEverythingFromOneArchive() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var online = await workstation.AddAsync("online", isBare: false, Cancellation);
            var cp1 = await workstation.AddAsync("cp1", isBare: true, Cancellation);
            await cp1.BashAsync("rm -rf /srv/packages /etc/apt/sources.list /var/lib/containerd/*");
            await workstation.WriteAsync([cp1], (_, hosts) =>
            {
                hosts.Remove("kubelet");
                hosts["cpctl"] = ".";
                hosts["images"] = new JsonArray("all.tar");
            });
            await online.CopyInAsync(workstation.FilePath, "/root/cluster.yaml", Cancellation);
            await online.BashAsync(
                "cpctl images save --config /root/cluster.yaml /root/all.tar --with /usr/bin/kubelet "
                    + "$(printf -- '--with %s ' /srv/packages/{containerd,containernetworking-plugins,nftables,runc}_*.deb)"
            );
            await online.CopyOutAsync("/root/all.tar", workstation.PathOf("all.tar"), Cancellation);
            var tarball = $"cpctl-{fresh.Toolchain.Cpctl!.Version}-linux-amd64.tar.gz";
            await online.BashAsync($"tar -czhf /root/{tarball} -C / usr/bin/cpctl");
            await online.CopyOutAsync($"/root/{tarball}", workstation.PathOf(tarball), Cancellation);

            // The other machine is also the jump host.
            await File.AppendAllTextAsync(
                workstation.PathOf("ssh_config"),
                $"Host {cp1.Address}\n  ProxyJump admin@{online.Address}\n",
                Cancellation
            );

            (await workstation.ApplyAsync()).Says(0, "packages, containerd, kubelet, bootstrap", "The cluster passed `cpctl verify`.");

            Assert.Equal("", await cp1.BashAsync("ls /var/cache/cpctl"));
            Assert.Contains($"from {online.Address} ", await cp1.BashAsync("journalctl -u ssh"), StringComparison.Ordinal);
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Apply_HostsThatAreNotAsTheyShouldBe_AreExplainedAndTheSameCommandContinues() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: true, Cancellation);
            await workstation.WriteAsync([cp1, w1], (_, hosts) => hosts["images"] = new JsonArray(fresh.Toolchain.CpctlImage!.Path));

            await cp1.BashAsync(
                "cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key; systemctl restart ssh"
            );
            (await workstation.ApplyAsync("--accept-new-host-keys")).Says(3, "the host's key has changed", "no new cluster is created");
            await workstation.TrustAsync(cp1, Cancellation);

            await cp1.BashAsync("sed -i 's/NOPASSWD/PASSWD/' /etc/sudoers.d/admin");
            (await workstation.ApplyAsync()).Says(3, "sudo asks for a password");
            await cp1.BashAsync("sed -i 's/PASSWD/NOPASSWD/' /etc/sudoers.d/admin");

            var id = await w1.ReadFileAsync("/etc/machine-id", Cancellation);
            await w1.WriteFileAsync("/etc/machine-id", await cp1.ReadFileAsync("/etc/machine-id", Cancellation), Cancellation);
            (await workstation.ApplyAsync()).Says(3, "have the machine id");
            await w1.WriteFileAsync("/etc/machine-id", id, Cancellation);

            await w1.BashAsync("printf %s \"a'\\$(touch /ran)\" > /proc/sys/kernel/hostname");
            (await workstation.ApplyAsync("--dry-run")).Says(3, "a'$(touch /ran) can't be the name of a node");
            await w1.BashAsync("test ! -e /ran && echo w1 > /proc/sys/kernel/hostname");

            await w1.BashAsync("mount -t tmpfs -o size=1m tmpfs /usr/local/bin");
            (await workstation.ApplyWithDropAsync(cp1, "bootstrap: etcd")).Says(1, "the connection dropped", "Free some disk space");
            (await workstation.ApplyAsync()).Says(1, "No space left on device", "cluster.kubeconfig");
            Assert.Equal("cp1", await cp1.NodeNamesAsync());
            await w1.BashAsync("test -z \"$(ls /usr/local/bin)\" && umount /usr/local/bin");

            foreach (
                var step in new[] { "copying cpctl", "installing images", "installing packages", "installing kubelet", "join: kubelet" }
            )
            {
                Assert.Contains("the connection dropped", (await workstation.ApplyWithDropAsync(w1, step)).Error, StringComparison.Ordinal);
            }

            var both = await Task.WhenAll(workstation.ApplyAsync(), workstation.ApplyAsync());
            Assert.All(both, run => run.Says(0));
            Assert.Single(both, run => run.Output.Contains("passed `cpctl verify`", StringComparison.Ordinal));
            Assert.Contains(both, run => run.Error.Contains("another cpctl command holds the host", StringComparison.Ordinal));
            Assert.Equal("cp1 w1", await cp1.NodeNamesAsync());
        });
}
