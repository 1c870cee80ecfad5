using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Updates.Verification;

namespace Cpctl.Updates.Tests.Verification;

/// <summary>Tests how `cpctl verify` judges Services from what its test pods can reach.</summary>
[Trait("Category", "Unit")]
public sealed class ServiceChecksTests
{
    private const string Run = "cpctl-verify-x1";
    private const string ApiAddress = "10.96.0.1";
    private const string NewService = "10.96.7.7:80";

    private readonly FakeKubernetes _kubernetes = new();

    /// <summary>What each node's pod does not reach, as "NODE TARGET"; every other target answers.</summary>
    private readonly HashSet<string> _silent = new(StringComparer.Ordinal);

    private string _resolved = ApiAddress;

    private Task<VerificationObject> _service = Task.FromResult(Service(Run, "verify", "10.96.7.7"));
    private int _execs;

    public ServiceChecksTests() => Put("default", "kubernetes", ApiAddress);

    [Fact]
    public async Task Services_ApiAnswersOnNoNodeAndNothingIsInstalled_AreSkipped()
    {
        _silent.UnionWith([$"cp1 {ApiAddress}:443", $"cp2 {ApiAddress}:443"]);

        var verdict = await Checks().ServicesAsync(Cancellation);

        Assert.Equal(CheckOutcome.Skipped, verdict.Outcome);
    }

    [Fact]
    public async Task Services_AnswerOnOneNode_AreMissedOnTheOther()
    {
        _silent.UnionWith([$"cp2 {ApiAddress}:443", $"cp2 {NewService}"]);

        var verdict = await Checks().ServicesAsync(Cancellation);

        Assert.Equal(CheckOutcome.Failed, verdict.Outcome);
        Assert.Equal("1 of 2 nodes", verdict.Detail);
        Assert.Equal("cp2", Assert.Single(verdict.Problems).About);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Services_AnswerNowhereAndSomethingIsInstalled_AreMissed(bool hasProxy)
    {
        _silent.UnionWith([$"cp1 {ApiAddress}:443", $"cp2 {ApiAddress}:443", $"cp1 {NewService}", $"cp2 {NewService}"]);
        if (hasProxy)
        {
            _kubernetes.Put(
                ResourceTypes.Pods,
                new Pod
                {
                    Metadata = new ObjectMeta
                    {
                        Namespace = "kube-system",
                        Name = "kube-proxy-1",
                        Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["k8s-app"] = "kube-proxy" },
                    },
                }
            );
        }
        else
        {
            Put("kube-system", "kube-dns", "10.96.0.10");
        }

        Assert.Equal(2, (await Checks().ServicesAsync(Cancellation)).Problems.Count);
    }

    [Fact]
    public async Task AllChecks_OneTargetIsSilent_ShareOneExecForEachNodeAndFailAlone()
    {
        Put("kube-system", "kube-dns", "10.96.0.10");
        _silent.Add($"cp2 {NewService}");
        var checks = Checks();

        var all = await Task.WhenAll(
            checks.ExecAsync(Cancellation),
            checks.PodNetworkAsync(Cancellation),
            checks.ServicesAsync(Cancellation),
            checks.DnsAsync(Cancellation)
        );

        Assert.Equal([0, 0, 1, 0], all.Select(verdict => verdict.Problems.Count));
        Assert.Equal(2, _execs);
    }

    [Fact]
    public async Task PodNetwork_TheServiceWasNotCreated_Passes()
    {
        _service = Task.FromException<VerificationObject>(new KubernetesTransportException("no answer", null));
        var checks = Checks();

        Assert.Equal(CheckOutcome.Passed, (await checks.PodNetworkAsync(Cancellation)).Outcome);
        await Assert.ThrowsAsync<KubernetesTransportException>(() => checks.ServicesAsync(Cancellation));
    }

    [Fact]
    public async Task Dns_NoService_IsSkipped() => Assert.Equal(CheckOutcome.Skipped, (await Checks().DnsAsync(Cancellation)).Outcome);

    [Theory]
    [InlineData(ApiAddress, CheckOutcome.Passed)]
    [InlineData("192.0.2.1", CheckOutcome.Failed)]
    public async Task Dns_NameResolves_ToTheServiceAndNothingElse(string resolved, CheckOutcome expected)
    {
        Put("kube-system", "kube-dns", "10.96.0.10");
        _resolved = resolved;

        Assert.Equal(expected, (await Checks().DnsAsync(Cancellation)).Outcome);
    }

    [Fact]
    public async Task PodNetwork_OneDirectionIsCut_NamesBothNodes()
    {
        _silent.Add("cp1 10.244.0.2:8080");

        var problem = Assert.Single((await Checks().PodNetworkAsync(Cancellation)).Problems);

        Assert.Equal("cp1", problem.About);
        Assert.Contains("cp2 (10.244.0.2): no answer", problem.What, StringComparison.Ordinal);
        Assert.Contains("`vxlan: Always`", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PodNetwork_OneNode_IsSkipped() =>
        Assert.Equal(CheckOutcome.Skipped, (await Checks(1).PodNetworkAsync(Cancellation)).Outcome);

    [Fact]
    public async Task Exec_Fails_IsThatNodesProblem()
    {
        var checks = new ServiceChecks(
            _kubernetes,
            new TestPodNetworkProber(
                (_, pod, _, _, output, _) =>
                    pod == "node-1" ? throw new KubernetesTransportException("status code 500", null) : AnswerAsync(pod, [], output),
                Run,
                TimeProvider.System
            ),
            _service,
            Pods(2),
            ClusterVerification.DefaultLimit
        );

        var problems = (await checks.ExecAsync(Cancellation)).Problems;

        // The other program ran, and wrote nothing.
        Assert.Equal(["cp1", "cp2"], problems.Select(problem => problem.About));
        Assert.Equal("status code 500", problems[0].What);
    }

    [Fact]
    public void PeersOf_AnyNumberOfNodes_EachIsTriedByOthers()
    {
        for (var count = 2; count <= 12; count++)
        {
            var pods = Enumerable.Range(1, count).Select(Pod).ToArray();
            var tried = pods.SelectMany(pod => new NodeTestPods(pods).PeersOf(pod).Select(peer => (pod, peer))).ToArray();

            Assert.DoesNotContain(tried, pair => pair.pod == pair.peer);
            Assert.All(pods, pod => Assert.Equal(Math.Min(3, count - 1), tried.Count(pair => pair.peer == pod)));
        }
    }

    private static NodeTestPods Pods(int count) => new([.. Enumerable.Range(1, count).Select(Pod)]);

    private static NodeTestPod Pod(int number) => new($"cp{number}", $"node-{number}", $"10.244.0.{number}");

    private ServiceChecks Checks(int nodes = 2) =>
        new(
            _kubernetes,
            new TestPodNetworkProber(
                (_, pod, _, command, output, _) =>
                {
                    Assert.Matches("^[27]$", command[4]);
                    Interlocked.Increment(ref _execs);
                    return AnswerAsync(pod, command.Skip(5), output);
                },
                Run,
                TimeProvider.System
            ),
            _service,
            Pods(nodes),
            TimeSpan.FromSeconds(7)
        );

    private async Task<PodExecResult> AnswerAsync(string pod, IEnumerable<string> targets, Stream output)
    {
        foreach (var target in targets.Select(ProbeTarget.Parse))
        {
            var problem = _silent.Contains($"{pod.Replace("node-", "cp", StringComparison.Ordinal)} {target.Name}") ? "no answer" : null;
            var result = new ProbeResult(target.ToString(), 1, problem, [_resolved]);
            await output.WriteAsync(
                Encoding.UTF8.GetBytes(JsonSerializer.Serialize(result, VerificationJson.Default.ProbeResult) + "\n"),
                Cancellation
            );
        }

        return new PodExecResult(true, "", "");
    }

    private void Put(string ns, string name, string address) => _kubernetes.Put(TestResourceTypes.Services, Service(ns, name, address));

    private static VerificationObject Service(string ns, string name, string address) =>
        TestResourceTypes.New(TestResourceTypes.Services, ns, name, new JsonObject { ["clusterIP"] = address });
}
