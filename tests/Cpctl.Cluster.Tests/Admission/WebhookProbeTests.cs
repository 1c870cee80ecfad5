using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Tests.Testing;
using Cpctl.Cluster.Admission;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Admission;

/// <summary>Probes a Service whose cluster IP is that of the test's own server.</summary>
[Trait("Category", "Unit")]
public sealed class WebhookProbeTests
{
    [Theory]
    [InlineData("gate.policy.svc", 400, null)]
    [InlineData("gate.policy.svc", 503, "it answers with 503")]
    [InlineData("other.policy.svc", 200, "The remote certificate is invalid: RemoteCertificateNameMismatch")]
    public async Task Fault_ByTheServersNameAndAnswer(string name, int status, string? expected)
    {
        var issuer = new TestCertificates();
        using var certificate = issuer.Server(name, null);
        using var server = new TestServer(_ => TestServer.Response(status), certificate);
        var api = new FakeKubernetes();
        api.Raw["/api/v1/namespaces/policy/services/gate"] = """{"spec": {"clusterIP": "127.0.0.1"}}""";
        var config = new JsonObject
        {
            ["service"] = new JsonObject
            {
                ["namespace"] = "policy",
                ["name"] = "gate",
                ["port"] = IPEndPoint.Parse(server.Host).Port,
            },
            ["caBundle"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(issuer.AuthorityPem)),
        };

        var fault = await WebhookProbe.FaultAsync(api, config, TestContext.Current.CancellationToken);

        Assert.Equal(expected, fault?.Split(',')[0]);
    }
}
