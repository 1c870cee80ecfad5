using System.Text.Json.Nodes;

namespace Cpctl.EndToEnd.Tests.BadInput;

/// <summary>The API server itself rejects invalid values in the ControlPlane, with a message that says what would be valid.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class SpecRefusalTests(SharedCluster cluster)
{
    [Theory]
    [InlineData("""{"version":"1.20"}""", "spec.version in body should match")]
    [InlineData("""{"etcd":{"quotaBackendBytes":5}}""", "should be greater than or equal to 67108864")]
    [InlineData("""{"etcd":{"defragmentation":{"fragmentationPercent":101}}}""", "should be less than or equal to 95")]
    [InlineData("""{"apiServer":{"goawayChance":0.5}}""", "should be less than or equal to 0.02")]
    [InlineData("""{"apiServer":{"oidc":{"issuerURL":"http://login.example.org"}}}""", "spec.apiServer.oidc.clientID: Required value")]
    [InlineData("""{"apiServer":{"enableAdmissionPlugins":"PodSecurity"}}""", "must be of type array")]
    [InlineData("""{"certificates":{"keyAlgorithm":"DSA"}}""", "supported values: \"ECDSA-P256\"")]
    [InlineData("""{"rollout":{"verifyTimeout":"five"}}""", "spec.rollout.verifyTimeout in body should match")]
    public async Task Patch_Nonsense_IsRefusedWithWhatWouldBeRight(string spec, string expected)
    {
        var result = await cluster
            .Nodes[0]
            .TryKubectlAsync(["patch", "controlplane", "cluster", "--type", "merge", "-p", $$"""{"spec":{{spec}}}"""]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apply_UnknownField_IsRefusedByName()
    {
        const string manifest =
            """{"apiVersion":"cpctl.dev/v1beta1","kind":"ControlPlane","metadata":{"name":"cluster"},"spec":{"version":"v1.20.2","apiServer":{"eventTtl":"2h"}}}""";
        var result = await cluster.Nodes[0].TryKubectlAsync(["apply", "-f", "-"], manifest);

        Assert.NotEqual(0, result.ExitCode);
        // Up to 1.24, kubectl validates field names itself and reports them without their path.
        Assert.Matches("unknown field \"(spec\\.apiServer\\.)?eventTtl\"", result.Error);
    }

    [Fact]
    public async Task Explain_Recursively_NamesEveryField()
    {
        var explained = await cluster.Nodes[0].KubectlAsync("explain controlplane.spec --recursive");
        var crd = await cluster.Nodes[0].GetAsync("customresourcedefinitions", "controlplanes.cpctl.dev");

        Assert.All(Fields(crd["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!["properties"]!["spec"]!), field =>
            Assert.Contains($" {field}\t", explained, StringComparison.Ordinal)
        );
    }

    /// <summary>
    /// Lists the field names of a schema. It skips objects that accept unknown fields, whose fields API servers do not publish.
    /// </summary>
    private static IEnumerable<string> Fields(JsonNode schema) =>
        (bool?)schema["x-kubernetes-preserve-unknown-fields"] == true
            ? []
            : (schema["properties"]?.AsObject() ?? []).SelectMany(property => Fields(property.Value!).Prepend(property.Key));
}
