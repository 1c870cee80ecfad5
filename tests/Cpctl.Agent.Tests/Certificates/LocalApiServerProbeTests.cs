using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Certificates;

[Trait("Category", "Unit")]
public sealed class LocalApiServerProbeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Answers_AValidServerOfTheCluster_OnlyWithThisNodesCertificate(bool isAnother)
    {
        using var node = new CertifiedNode();
        var pair = Path.Combine(node.Paths.PkiDirectory, "apiserver");
        using var served = X509Certificate2.CreateFromPemFile(pair + ".crt", pair + ".key");
        using var server = new TestServer(_ => TestServer.Response(200), served);
        if (isAnother)
            node.Renew("apiserver");

        var port = int.Parse(server.Host.Split(':')[1], CultureInfo.InvariantCulture);
        var isOwn = await new LocalApiServerProbe(node.Paths, new FakeTimeProvider()).AnswersAsync(
            port,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(!isAnother, isOwn);
    }

    [Fact]
    public async Task Health_AStrangerOnTheSlotSaysThatItIsReady_IsBad()
    {
        using var node = new CertifiedNode();
        var pair = Path.Combine(node.Paths.EtcdPkiDirectory, "server");
        using var served = X509Certificate2.CreateFromPemFile(pair + ".crt", pair + ".key");
        using var server = new TestServer(_ => TestServer.Response(200), served);
        var slot = int.Parse(server.Host.Split(':')[1], CultureInfo.InvariantCulture);

        // The later checks must not be reached.
        using var probe = new PodHealthProbe(new LocalApiServerProbe(node.Paths, new FakeTimeProvider()).AnswersAsync, null!, null!);
        var pod = new DesiredStaticPod("kube-apiserver", "kube-apiserver-r2", 2, "", [], 0);

        var health = await probe.ProbeAsync(pod, slot, prove: true, present: null, TestContext.Current.CancellationToken);

        Assert.Equal(PodHealth.Bad($"the server on {slot} has not presented this node's certificate"), health);
    }
}
