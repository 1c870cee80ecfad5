using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

/// <summary>
/// Authentication and authorization configuration files are accepted only if the Kubernetes release reads them and they lock nobody out.
/// </summary>
[Trait("Category", "Unit")]
public sealed class AuthnAuthzConfigRulesTests
{
    private const string Provider = """{"jwt": [{"issuer": {"url": "https://a.example.org"}}]}""";
    private const string Chain = """{"authorizers": [{"type": "Node", "name": "n"}, {"type": "RBAC", "name": "r"}]}""";

    [Fact]
    public void Check_BothFiles_AreFineFromTheirReleaseOn()
    {
        var server = new ApiServerSpec { AuthenticationConfiguration = Parse(Provider), AuthorizationConfiguration = Parse(Chain) };

        Assert.Empty(Problems("v1.32.0", server));
        Assert.Equal(
            [
                "spec.apiServer.authenticationConfiguration: does not work with v1.31.0",
                "spec.apiServer.authorizationConfiguration: does not work with v1.31.0",
            ],
            Problems("v1.31.0", server)
        );
    }

    [Theory]
    [InlineData("""{"jwt": []}""", "spec.apiServer.authenticationConfiguration: has no jwt")]
    [InlineData(
        """{"jwt": [{}], "anonymous": {"enabled": true}}""",
        "spec.apiServer.authenticationConfiguration.anonymous: is set by cpctl"
    )]
    public void Check_Authentication_KeepsTheProbes(string configuration, string problem) =>
        Assert.Equal(problem, OnlyProblem(new ApiServerSpec { AuthenticationConfiguration = Parse(configuration) }));

    [Theory]
    [InlineData("""{"authorizers": [{"type": "RBAC", "name": "r"}]}""", "has no authorizer of type Node")]
    [InlineData("""{"authorizers": [{"type": "Node", "name": "n"}]}""", "has no authorizer of type RBAC")]
    public void Check_Authorization_KeepsNodeAndRbac(string configuration, string problem) =>
        Assert.Equal(
            $"spec.apiServer.authorizationConfiguration.authorizers: {problem}",
            OnlyProblem(new ApiServerSpec { AuthorizationConfiguration = Parse(configuration) })
        );

    [Fact]
    public void Check_OtherWayBesideTheFile_IsAProblem()
    {
        var withOidc = new ApiServerSpec
        {
            AuthenticationConfiguration = Parse(Provider),
            Oidc = new OidcSpec { IssuerURL = "https://b.example.org", ClientID = "kubernetes" },
        };
        var withWebhook = new ApiServerSpec
        {
            AuthorizationConfiguration = Parse(Chain),
            ExtraArgs = new Dictionary<string, string> { ["authorization-webhook-config-file"] = "/etc/cpctl/files/a" },
        };

        Assert.Contains("can't be set beside spec.apiServer.oidc", OnlyProblem(withOidc), StringComparison.Ordinal);
        Assert.Contains(
            "can't be set beside extraArgs.authorization-webhook-config-file",
            OnlyProblem(withWebhook),
            StringComparison.Ordinal
        );
    }

    private static string OnlyProblem(ApiServerSpec server) => Assert.Single(Problems("v1.34.0", server));

    private static IReadOnlyList<string> Problems(string version, ApiServerSpec server) =>
        [
            .. ControlPlaneRules
                .Check(new ControlPlaneSpec { Version = version, ApiServer = server })
                .Select(problem => $"{problem.Path}: {problem.What}"),
        ];

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();
}
