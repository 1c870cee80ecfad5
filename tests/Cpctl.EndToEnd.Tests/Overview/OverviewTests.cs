using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Cpctl.EndToEnd.Tests.Overview;

/// <summary>
/// <c>cpctl ui</c> in Chromium and <c>cpctl status --watch</c> in tmux, on real clusters. Times are logged, not asserted.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class OverviewTests(FreshNodes fresh)
{
    private const string Markup = "<script>document.title = 1</script><img src=x>";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Views_OfOneNode_FollowARolloutKeepTextAsTextAndSurviveTheApi() => fresh.WithNodeAsync("cp1", async node =>
        {
            await fresh.VirtualAddressInstaller.BootstrapAsync(node, cancellationToken: Cancellation);
            await using var browser = await OverviewBrowser.StartAsync(fresh.Toolchain, node);
            var (lines, page) = (new ConcurrentQueue<string>(), await browser.NewPageAsync());
            using var serving = new CancellationTokenSource();
            _ = browser.Start(browser.Cpctl(lines.Enqueue, "status", "--watch"), Cancellation);
            await page.GotoAsync(await browser.ServeAsync(serving.Token));
            await Expect(page.Locator("h1")).ToContainTextAsync("is healthy");

            await RollOutAsync(node, page);
            await Expect(page.Locator("#timeline tr", new() { HasText = "revision 2" })).ToContainTextAsync("took");
            await page.GetByRole(AriaRole.Button, new() { Name = "revision 2", Exact = true }).PressAsync("Enter");
            await Expect(page.Locator("#diff")).ToContainTextAsync(new System.Text.RegularExpressions.Regex(@"\+.*--v=3", default, Limit));

            await Expect(page.Locator("#diff")).ToContainTextAsync("PLAIN");
            await Expect(page.Locator("main")).Not.ToContainTextAsync("not-for-the-page");

            await node.ApplyAsync(Worker("ghost", 1));
            await node.KubectlAsync(
                $"patch controlplanenode ghost --subresource status --type merge -p 'status: {{operator: {{problem: \"{Markup}\"}}}}'"
            );
            await Expect(page.Locator("#verdict")).ToContainTextAsync(Markup);
            await Expect(page.Locator("main script, main img")).ToHaveCountAsync(0);
            await using (var terminal = await WatchTerminal.StartAsync(browser))
            {
                await terminal.ShowsAsync("DEGRADED", Markup[..20], "cp1 (VIP)", "gate: free", "backup: ");
                await terminal.TmuxAsync("resize-window", "-x", "30", "-y", "16");
                await terminal.ShowsAsync("DEGRADED", "…\n", "gate: free");
                await terminal.TmuxAsync("send-keys", "C-c");
                await terminal.ShowsAsync("before", "exit 0");
            }

            await browser.Cpctl(null, "support", "-o", browser.PathOf("support.tar.gz")).RunAsync(Cancellation);
            (
                await new Command("tar", "-xf", browser.PathOf("support.tar.gz"), "-C", browser.PathOf(""), "overview.html").RunAsync(
                    Cancellation
                )
            ).EnsureSuccess();
            var saved = await browser.NewPageAsync();
            await saved.GotoAsync($"file://{browser.PathOf("overview.html")}");
            await Expect(saved.Locator("#connection")).ToContainTextAsync("Saved at");
            await Expect(saved.Locator("#verdict")).ToContainTextAsync(Markup);
            await Expect(saved.Locator("#timeline")).ToContainTextAsync("revision 2");

            await node.BashAsync("pkill -STOP -x kube-apiserver");
            await TimeAsync("a frozen API server", () =>
                Expect(page.Locator("body.lost #connection")).ToContainTextAsync("the API server does not answer")
            );
            await OverviewBrowser.ScreenshotAsync(page, "lost");
            await Eventually.HoldsAsync("the line about the loss", Limit, () => Printed("connection lost"));
            await node.BashAsync("pkill -CONT -x kube-apiserver");
            await TimeAsync("its return", () => Expect(page.Locator("#connection")).ToBeHiddenAsync());
            await Eventually.HoldsAsync("the line about the return", Limit, () => Printed("connected: "));
            Assert.Null(await Printed("node cp1: ready, revision 2"));
            Log.Progress.Say(string.Join('\n', lines));

            await serving.CancelAsync();
            await Expect(page.Locator("body.lost #connection")).ToContainTextAsync("cpctl ui does not answer");
            Assert.Empty(browser.Errors);

            Task<string?> Printed(string text) =>
                Task.FromResult(lines.Any(line => line.Contains(text, StringComparison.Ordinal)) ? null : string.Join('\n', lines));
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Page_OfThreeNodesAndManyWorkers_ShowsAKilledNodeAndTheCommandForAMoment() =>
        fresh.WithNodesAsync(["cp1", "cp2", "cp3", "w1"], async nodes =>
        {
            var first = nodes[0];
            await fresh.VirtualAddressInstaller.BootstrapAsync(first, cancellationToken: Cancellation);
            await fresh.VirtualAddressInstaller.JoinAsync(first, nodes[1..3], cancellationToken: Cancellation);
            await fresh.VirtualAddressInstaller.JoinAsync(first, nodes[3..], worker: true, Cancellation);
            using var bucket = await Recovery.BackupBucket.StartAsync(first);
            await using var browser = await OverviewBrowser.StartAsync(fresh.Toolchain, first);
            var page = await browser.NewPageAsync();
            await page.GotoAsync(await browser.ServeAsync(Cancellation));

            await RollOutAsync(first, page);
            await Expect(page.Locator("#timeline .mark[title^='revision 2']")).ToHaveCountAsync(2);
            await OverviewBrowser.ScreenshotAsync(page, "rollout");
            await using (var terminal = await WatchTerminal.StartAsync(browser))
                Log.Progress.Say(await terminal.ShowsAsync("gate: cp", "applying, for", "done, took"));
            await Expect(page.Locator("#work")).ToBeHiddenAsync();

            await page.Locator("[id='span 0']").ClickAsync();
            await page.Locator("#restore tr", new() { HasText = "--in-place" }).GetByRole(AriaRole.Button).ClickAsync();
            var copied = await page.EvaluateAsync<string>("navigator.clipboard.readText()");
            Log.Progress.Say(await first.BashAsync($"cp {Recovery.BackupBucket.Key} recovery.key; {copied} --dry-run"));
            Assert.Contains(" --at 20", copied, StringComparison.Ordinal);

            await nodes[2].KillAsync(Cancellation);
            await TimeAsync("a killed node, until the status names it", () =>
                first.KubectlAsync(
                    "wait controlplane/cluster --timeout=4m --for=jsonpath='{.status.etcd.members[?(@.name==\"cp3\")].healthy}'=false"
                )
            );
            await TimeAsync("and from then", () =>
                Expect(page.GetByRole(AriaRole.Article, new() { Name = "cp3" })).ToContainTextAsync("etcd is down")
            );

            // The node's API server counts as ready until its agent's report is late.
            await Expect(page.Locator("#verdict")).ToContainTextAsync("It still serves: 2 of 3 API servers");
            await OverviewBrowser.ScreenshotAsync(page, "killed");
            await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
            await OverviewBrowser.ScreenshotAsync(page, "killed-dark");
            await page.SetViewportSizeAsync(380, 700);
            await page.WaitForFunctionAsync("() => document.documentElement.scrollWidth <= innerWidth");
            await OverviewBrowser.ScreenshotAsync(page, "killed-narrow");
            Assert.Empty(browser.Errors);
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Page_OfAThousandWorkersInSeveralTabs_HasOneWatchForEachKind() => fresh.WithNodeAsync("cp1", async node =>
        {
            await fresh.VirtualAddressInstaller.BootstrapAsync(node, cancellationToken: Cancellation);
            await node.WriteFileAsync(
                "/root/workers.yaml",
                string.Join("\n---\n", Enumerable.Range(0, 1000).Select(number => Worker($"w{number}", number))),
                Cancellation
            );
            await node.KubectlAsync("create -f /root/workers.yaml");
            await using var browser = await OverviewBrowser.StartAsync(fresh.Toolchain, node);
            var (before, page, address) = (await WatchesAsync(), await browser.NewPageAsync(), "");
            for (var round = 0; round < 3; round++)
            {
                using var serving = new CancellationTokenSource();
                await TimeAsync("the first picture of 1,000 workers, from the command's start", () => OpenAsync(serving.Token));
                await serving.CancelAsync();
                await page.GotoAsync("about:blank");
            }

            await OpenAsync(Cancellation);
            for (var number = 0; number < 3; number++)
            {
                var tab = await browser.NewPageAsync();
                await tab.GotoAsync(address);
                await Expect(tab.Locator("#verdict")).ToContainTextAsync("0 of 1000 workers ready");
            }

            await Eventually.HoldsAsync("one more watch", Limit, async () =>
                await WatchesAsync() is var now && now == before + 1 ? null : $"{now}"
            );
            await page.GetByRole(AriaRole.Searchbox).FillAsync("w999");
            await Expect(page.Locator("#workers td:first-child")).ToHaveTextAsync(["w999"]);
            await page.GetByRole(AriaRole.Searchbox).FillAsync("");
            await OverviewBrowser.ScreenshotAsync(page, "thousand");
            Assert.Empty(browser.Errors);

            async Task OpenAsync(CancellationToken stop)
            {
                await page.GotoAsync(address = await browser.ServeAsync(stop));
                await page.WaitForFunctionAsync("() => document.querySelector('#workers h3')?.textContent.includes('of 1000 ready')");
            }

            async Task<int> WatchesAsync() =>
                int.Parse(
                    await node.KubectlAsync(
                        "get --raw /metrics | awk '/^apiserver_longrunning_requests.*resource=\"nodepools\".*WATCH/ {sum += $2} END {print sum}'"
                    ),
                    System.Globalization.CultureInfo.InvariantCulture
                );
        });

    /// <summary>The objects of a worker that has no machine.</summary>
    private static string Worker(string name, int number) =>
        $$$"""
            {apiVersion: cpctl.dev/v1beta1, kind: ControlPlaneNode, metadata: {name: {{{name}}}}, spec: {role: worker, ip: 198.18.{{{number
                / 250}}}.{{{(number % 250) + 1}}}, targetRevision: 0}}
            ---
            {apiVersion: v1, kind: Node, metadata: {name: {{{name}}}}, spec: {taints: [{key: none, effect: NoExecute}]}}
            """;

    private static async Task RollOutAsync(Node node, IPage page)
    {
        await new ControlPlaneEdit(node).PatchAsync(
            JsonNode.Parse("""{"scheduler": {"extraArgs": {"v": "3"}, "extraEnv": {"PLAIN": "not-for-the-page"}}}""")!.AsObject(),
            Cancellation
        );
        await TimeAsync("a rollout", () => Expect(page.Locator("#work")).ToContainTextAsync("Rollout"));
    }

    private static async Task TimeAsync(string what, Func<Task> work)
    {
        var watch = Stopwatch.StartNew();
        await work();
        Log.Progress.Say($"figure: {what}: {watch.Elapsed.TotalSeconds:0.00} s");
    }
}
