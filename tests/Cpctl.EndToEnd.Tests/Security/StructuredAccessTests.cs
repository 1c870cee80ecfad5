using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.Security;

/// <summary>Two identity providers and an authorization webhook decide about users, and can be removed when all of them are down.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
[Trait("Matrix", "Representative")]
public sealed class StructuredAccessTests(SharedCluster cluster)
{
    private const int FirstMinor = 32;

    /// <summary>The only namespace that the webhook is not asked about.</summary>
    private const string Exempt = "default";
    private const string Guarded = "kube-public";

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task IssuersAndWebhook_SetThenDownThenRemoved_DecideAboutUsersAndLockNobodyOut()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        await using var server = new AccessServer(First.Gateway());
        await server.StartAsync();
        await edit.PatchAsync(Settings(server), Cancellation);
        if (ReleaseVersion.Parse((string)(await First.ControlPlaneAsync())["spec"]!["version"]!).Minor < FirstMinor)
        {
            await edit.SaysAsync("SpecValid", "False", "kube-apiserver reads such a file from v1.32 on");
            await RemoveAsync();
            return;
        }

        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        await First.KubectlAsync("create clusterrolebinding readers --clusterrole=view --group=people:readers");
        var reader = server.Token("people", Reader(isStaff: true));
        var deployer = server.Token("ci", Job("main"));
        await BecomesAsync("200", reader, Exempt);
        await BecomesAsync("200", deployer, Guarded);
        Assert.Equal("403", await ListAsync(reader, Guarded));
        Assert.Equal("403", await ListAsync(deployer, Exempt));
        Assert.Equal("401", await ListAsync(server.Token("people", Reader(isStaff: false)), Exempt));
        Assert.Equal("401", await ListAsync(server.Token("ci", Job("feature")), Guarded));
        Assert.Equal("401", await ListAsync(server.Token("ci", Job("main"), signer: "people"), Guarded));

        await server.StopAsync();
        await BecomesAsync("500", deployer, Guarded);
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        (await First.CpctlAsync("verify")).EnsureSuccess();

        before = await edit.SettledAsync();
        await RemoveAsync();
        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        Assert.Equal("401", await ListAsync(reader, Exempt));
        await First.KubectlAsync("delete clusterrolebinding readers");
    }

    private static JsonObject Reader(bool isStaff) =>
        new()
        {
            ["sub"] = "ada",
            ["groups"] = new JsonArray("readers"),
            ["staff"] = isStaff,
        };

    private static JsonObject Job(string branch) => new() { ["sub"] = "deployer", ["branch"] = branch };

    private static JsonObject Settings(AccessServer server)
    {
        var authority = JsonValue.Create(server.AuthorityPem).ToJsonString();
        var settings = $$"""
            apiServer:
              authenticationConfiguration:
                jwt:
                - issuer: {url: "{{server.Url}}/people", audiences: [kubernetes], certificateAuthority: {{authority}} }
                  claimMappings:
                    username: {claim: sub, prefix: "people:"}
                    groups: {claim: groups, prefix: "people:"}
                  claimValidationRules: [{expression: claims.staff == true, message: only staff}]
                - issuer: {url: "{{server.Url}}/ci", audiences: [kubernetes], certificateAuthority: {{authority}} }
                  claimMappings:
                    username: {expression: "'ci:' + claims.sub"}
                  claimValidationRules: [{claim: branch, requiredValue: main}]
              authorizationConfiguration:
                authorizers:
                - type: Webhook
                  name: policy
                  webhook:
                    timeout: 3s
                    authorizedTTL: 1s
                    unauthorizedTTL: 1s
                    subjectAccessReviewVersion: v1
                    failurePolicy: Deny
                    connectionInfo: {type: KubeConfigFile, kubeConfigFile: /etc/cpctl/files/policy.yaml}
                    matchConditions:
                    - expression: "!has(request.resourceAttributes) || request.resourceAttributes.namespace != '{{Exempt}}'"
                - {type: Node, name: node}
                - {type: RBAC, name: rbac}
              extraFiles:
                policy.yaml: |
                  apiVersion: v1
                  kind: Config
                  clusters:
                  - name: policy
                    cluster:
                      server: {{server.Url}}/authorize
                      certificate-authority-data: {{Convert.ToBase64String(Encoding.ASCII.GetBytes(server.AuthorityPem))}}
                  contexts: [{name: policy, context: {cluster: policy} }]
                  current-context: policy
            """;
        return Yaml.Read(settings)!.AsObject();
    }

    private Task RemoveAsync()
    {
        var none = Yaml.Read("apiServer: {authenticationConfiguration: null, authorizationConfiguration: null, extraFiles: null}");
        return cluster.Edit().PatchAsync(none!.AsObject(), Cancellation);
    }

    /// <summary>
    /// Waits until a request with the token gets the HTTP status. The API server fetches issuers' keys late, and caches the webhook's
    /// answers.
    /// </summary>
    private Task BecomesAsync(string status, string token, string ns) =>
        Eventually.EqualsAsync($"status {status} in {ns}", TimeSpan.FromMinutes(1), status, () => ListAsync(token, ns));

    /// <returns>The HTTP status of a request for the pods of a namespace.</returns>
    private Task<string> ListAsync(string token, string ns) =>
        First.BashAsync(
            $"curl -sk -o /dev/null -w '%{{http_code}}' -H 'Authorization: Bearer {token}' https://{First.Address}:6443/api/v1/namespaces/{ns}/pods"
        );
}
