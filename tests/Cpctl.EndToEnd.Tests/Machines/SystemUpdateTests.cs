using System.Security.Cryptography;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>The nodes of a pool install updates with their apt or dnf, from a repository that the test makes on each of them.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class SystemUpdateTests(FreshNodes nodes)
{
    /// <summary>
    /// <c>publish NAME VERSION [PROGRAM]</c> adds a package to the repository. With a program, it is the node's containerd package with
    /// that program in place of the daemon.
    /// </summary>
    private const string Publish = """
        #!/bin/bash
        set -euo pipefail
        package=$(mktemp -d); chmod 755 "$package"; mkdir -p "$package/DEBIAN" /srv/security; cd /srv/security
        if [ -n "${3:-}" ]; then
          dpkg --listfiles containerd | grep '^/usr/bin/\|/containerd.service$' | xargs cp --parents --target-directory "$package"
          cp "$3" "$package/usr/bin/containerd"
        fi
        printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: nobody\nDescription: test\n' "$1" "$2" |
          tee "$package/DEBIAN/control" >> Packages
        dpkg-deb -Znone --build "$package" "$1_$2.deb"; rm -r "$package"
        printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$1_$2.deb" "$(stat -c %s "$1_$2.deb")" "$(sha256sum "$1_$2.deb")" >> Packages
        printf 'Suite: stable-security\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum Packages)" "$(stat -c %s Packages)" > Release

        """;

    private const string Prepare = """
        set -e; chmod +x /usr/local/bin/publish; cp /usr/bin/containerd /root/containerd
        rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/srv/security ./' > /etc/apt/sources.list
        for name in held linux-image-test; do publish $name 1; dpkg --install /srv/security/${name}_1.deb; publish $name 2; done
        apt-mark hold held; touch /run/before-the-reboot
        """;

    /// <summary>
    /// Makes dnf the node's only package manager, with updates of three packages. Advisories name two of them, of which one is locked.
    /// </summary>
    private const string PrepareDnf = """
        set -e; rm /usr/bin/apt-get; mkdir -p /srv/rpms /etc/yum.repos.d /etc/dnf/vars /etc/dnf/plugins /etc/rpm; cd /srv/rpms
        echo '%_dbpath /var/lib/rpm' > /etc/rpm/macros; echo 9 > /etc/dnf/vars/releasever
        printf '[main]\nenabled=0\n' > /etc/dnf/plugins/local.conf
        printf '[test]\nname=test\nbaseurl=file:///srv/rpms\ngpgcheck=0\n' > /etc/yum.repos.d/test.repo
        for name in kernel held feature; do for version in 1 2; do
          printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: test\nLicense: MIT\nBuildArch: noarch\n%%description\n%%files\n' $name $version > spec
          rpmbuild --quiet -bb --define '_rpmdir /srv/rpms' spec
        done; done
        { echo '<updates>'; for name in kernel held; do
          echo "<update type='security'><id>$name</id><pkglist><collection><package name='$name' epoch='0' version='2' release='1' arch='noarch'/>"
          echo '</collection></pkglist></update>'
        done; echo '</updates>'; } > updateinfo.xml
        createrepo_c .; modifyrepo_c updateinfo.xml repodata
        dnf --assumeyes install kernel-1 held-1 feature-1; dnf versionlock add held
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Updates_WithANewKernel_RebootAWorkerAndAControlPlaneNodeInTurn() => WithPoolAsync(["cp1", "w1"], async (all, pool) =>
        {
            var first = all[0];
            await pool.ApplyAsync("machine: {updates: {automatic: None}}");
            foreach (var node in all)
                await pool.AddAsync(node);
            foreach (var node in all)
                await DescribesAsync(first, node, "pending reboot: no; pending updates: linux-image-test\n");

            await pool.ApplyAsync("machine: {updates: {automatic: Security}}");

            foreach (var node in all.Reverse())
            {
                await DescribesAsync(first, node, "pending reboot: no; pending updates: none");
                await node.BashAsync("test ! -e /run/before-the-reboot");
                Assert.Equal("held\t1\nlinux-image-test\t2\n", await node.BashAsync("dpkg-query --show held linux-image-test"));
            }

            var booted = await Task.WhenAll(all.Select(node => node.BashAsync("stat -c %Y /run/systemd/system")));
            Assert.True(string.CompareOrdinal(booted[1], booted[0]) < 0, "the worker reboots first");
            await pool.SaysAsync("AsExpected", nodes: 2);
            await UncordonedAsync(first);
        });

    [Fact]
    public Task Updates_ThatBreakContainerd_StopAtTheFirstNodeUntilACorrectedPackageIsTried() =>
        WithPoolAsync(["cp1", "w1", "w2"], async (all, pool) =>
        {
            var (first, workers) = (all[0], all[1..]);
            foreach (var worker in workers)
                await worker.BashAsync("apt-mark hold linux-image-test && publish containerd 90 /bin/false");
            await pool.ApplyAsync("machine: {updates: {automatic: Security}}\nmaxUnavailable: 2");
            foreach (var worker in workers)
                await pool.AddAsync(worker);

            var message = await pool.SaysAsync("UpdateFailed", nodes: 2);

            Assert.Contains("containerd.service does not start", message, StringComparison.Ordinal);
            var broken = Assert.Single(workers, worker => message.Contains($"update of {worker.Name}", StringComparison.Ordinal));
            var spared = workers.Single(worker => worker != broken);
            await DescribesAsync(first, spared, "pending updates: containerd");
            await DescribesAsync(first, broken, "its update is Failed");
            Assert.Equal([broken.Name], await CordonedAsync(first));
            await spared.BashAsync("cmp /usr/bin/containerd /root/containerd");

            foreach (var worker in workers)
                await worker.BashAsync("publish containerd 91 /root/containerd");
            await first.KubectlAsync("annotate nodepool updated cpctl.dev/retry=1");

            await Eventually.HoldsAsync("both have the corrected package", 2 * Limit, async () =>
                await spared.BashAsync("dpkg-query --show containerd") is "containerd\t91\n"
                    ? null
                    : (await first.CpctlAsync("node", "describe", broken.Name)).Output
            );
            await pool.SaysAsync("AsExpected", nodes: 2);
            Assert.Equal("containerd\t91\n", await broken.BashAsync("dpkg-query --show containerd"));
            await UncordonedAsync(first);
            await first.KubectlAsync("wait --for=condition=Ready nodes --all --timeout=120s");
        });

    [Fact]
    public Task Updates_WithDnf_InstallTheSecurityOnesAndRebootForAKernel() => WithPoolAsync(["cp1", "w1"], async (all, pool) =>
        {
            var (first, worker) = (all[0], all[1]);
            await DebianPackages.InstallAsync(worker, "dnf", "dnf-plugins-core", "createrepo-c", "rpm");
            await worker.BashAsync(PrepareDnf);

            // dnf asks for a reboot if a kernel was installed after the boot.
            await worker.RestartAsync(Cancellation);
            await worker.BashAsync("touch /run/before-the-reboot");
            await pool.ApplyAsync("machine: {updates: {automatic: None}}");
            await pool.AddAsync(worker);
            await DescribesAsync(first, worker, "pending reboot: no; pending updates: feature.noarch, kernel.noarch\n");

            await pool.ApplyAsync("machine: {updates: {automatic: Security}}");

            await DescribesAsync(first, worker, "pending reboot: no; pending updates: none");
            await worker.BashAsync("test ! -e /run/before-the-reboot");
            Assert.Equal(
                "feature-1-1.noarch\nheld-1-1.noarch\nkernel-1-1.noarch\nkernel-2-1.noarch\n",
                await worker.BashAsync("rpm --query feature held kernel")
            );
            await pool.SaysAsync("AsExpected", nodes: 1);
            await UncordonedAsync(first);
        });

    private static async Task<string[]> CordonedAsync(Node first) =>
        [
            .. (await first.ListAsync("nodes"))
                .Where(node => node["spec"]?["unschedulable"] is not null)
                .Select(node => $"{node["metadata"]!["name"]}"),
        ];

    private static Task UncordonedAsync(Node first) =>
        Eventually.HoldsAsync("no node is cordoned", Limit, async () => (await CordonedAsync(first)).FirstOrDefault());

    private static Task DescribesAsync(Node from, Node node, string text)
    {
        var last = "";
        return Eventually.HoldsAsync($"{node.Name}: {text}", Limit, async () =>
        {
            if ((await from.CpctlAsync("node", "describe", node.Name)).Output is var said && said != last)
                Log.Progress.Say(last = said);
            return said.Contains(text, StringComparison.Ordinal) ? null : said;
        });
    }

    private Task WithPoolAsync(string[] names, Func<Node[], TestPool, Task> test) => nodes.WithNodesAsync(names, async all =>
        {
            await nodes.AddLoadBalancerAsync();
            await nodes.Installer.BootstrapAsync(all[0], cancellationToken: Cancellation);
            await nodes.Installer.JoinAsync(all[0], all[1..], worker: true, Cancellation);
            foreach (var node in all)
            {
                await node.WriteFileAsync("/usr/local/bin/publish", Publish, Cancellation);
                await node.BashAsync(Prepare);
            }

            await all[0].KubectlAsync("wait --for=condition=Ready nodes --all --timeout=120s");
            await test(all, new TestPool(all[0], "updated"));
        });
}
