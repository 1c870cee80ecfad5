using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration;

/// <summary>Tests the rules for external users and admission plugins that the CRD schema cannot express.</summary>
[Trait("Category", "Unit")]
public sealed class ApiServerSettingsTests
{
    private static readonly OidcSpec Provider = new() { IssuerURL = "https://login.example.org", ClientID = "kubernetes" };

    [Fact]
    public void Check_Provider_IsFine() => Assert.Empty(Problems(new ApiServerSpec { Oidc = Provider }));

    [Fact]
    public void Check_ProviderBesideAnAuthenticationFile_IsAProblem() =>
        Assert.Equal("spec.apiServer.oidc", RefusedField(new() { Oidc = Provider, ExtraArgs = Map("authentication-config", "/x") }));

    [Fact]
    public void Check_PrefixOfGroupsThatNobodyHas_IsAProblem() =>
        Assert.Equal("spec.apiServer.oidc.groupsPrefix", RefusedField(new() { Oidc = Provider with { GroupsPrefix = "oidc:" } }));

    [Theory]
    [InlineData("a,b", "c")]
    [InlineData("a", "b,c")]
    [InlineData("a=b", "c")]
    public void Check_ClaimThatAFlagCannotHold_IsAProblem(string claim, string value) =>
        Assert.StartsWith(
            "spec.apiServer.oidc.requiredClaims",
            RefusedField(new() { Oidc = Provider with { RequiredClaims = Map(claim, value) } }),
            StringComparison.Ordinal
        );

    [Fact]
    public void Check_CertificateThatIsNone_IsAProblem()
    {
        var provider = Provider with { CertificateAuthority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n" };

        Assert.Equal("spec.apiServer.oidc.certificateAuthority", RefusedField(new() { Oidc = provider }));
    }

    [Theory]
    [InlineData("oidc-issuer-url", "spec.apiServer.oidc")]
    [InlineData("goaway-chance", "spec.apiServer.goawayChance")]
    [InlineData("max-requests-inflight", "spec.apiServer.maxRequestsInflight")]
    [InlineData("admission-control-config-file", "spec.apiServer.admissionConfiguration")]
    public void Check_FlagThatHasAField_NamesTheField(string flag, string field) =>
        Assert.Contains(field, Assert.Single(Problems(new ApiServerSpec { ExtraArgs = Map(flag, "1") })).Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"kind": "AdmissionConfiguration", "plugins": [{"name": "EventRateLimit"}]}""", "spec.apiServer.admissionConfiguration")]
    [InlineData(
        """{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration"}""",
        "spec.apiServer.admissionConfiguration"
    )]
    [InlineData(
        """{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": [{}]}""",
        "spec.apiServer.admissionConfiguration.plugins[0]"
    )]
    [InlineData(
        """{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": [{"name": "A", "path": "/f"}]}""",
        "spec.apiServer.admissionConfiguration.plugins[0].path"
    )]
    public void Check_AdmissionConfigurationThatCannotWork_IsAProblem(string configuration, string path) =>
        Assert.Equal(path, RefusedField(new() { AdmissionConfiguration = JsonNode.Parse(configuration)!.AsObject() }));

    private static string RefusedField(ApiServerSpec server) => Assert.Single(Problems(server)).Path;

    private static IReadOnlyList<ConfigProblem> Problems(ApiServerSpec server) =>
        ControlPlaneRules.Check(new ControlPlaneSpec { Version = "v1.20.2", ApiServer = server });

    private static Dictionary<string, string> Map(string key, string value) => new() { [key] = value };
}
