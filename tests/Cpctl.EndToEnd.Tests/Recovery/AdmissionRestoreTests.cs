using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.FromWorkstation;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A backup has a webhook that fails closed for everything, and a policy that denies cpctl's Secrets.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class AdmissionRestoreTests(FreshNodes nodes)
{
    private const string Policy = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: no-secrets}
        spec:
          matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]}
          validations: [{expression: "false"}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: no-secrets}
        spec: {policyName: no-secrets, validationActions: [Deny]}
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    [Fact]
    public Task Restore_TheWebhookIsLost_StartsItsPodAndEnforcesAdmissionAgain() => nodes.WithNodeAsync("gated1", RestoreAsync);

    private static string Webhook(WebhookServer server) =>
        $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: gate}
            webhooks:
            - name: gate.example.com
              admissionReviewVersions: [v1]
              sideEffects: None
              failurePolicy: Fail
              timeoutSeconds: 20
              clientConfig: {{server.ClientConfig}}
              rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]
            """;

    /// <summary>A workload in place of the webhook's own. Its pod needs the controller manager, the scheduler and a Node.</summary>
    private static string Backend() =>
        $$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: gate, namespace: default}
            spec:
              selector: {matchLabels: {app: gate} }
              template:
                metadata: {labels: {app: gate} }
                spec:
                  hostNetwork: true
                  tolerations: [{operator: Exists}]
                  containers: [{name: gate, image: "{{SharedCluster.PauseImage}}"}]
            """;

    private static Task IsDeniedAsync(Node node, string what, string denial) =>
        Eventually.ContainsAsync($"{what} is denied", Limit, denial, () =>
            node.KubectlAsync($"create {what} --dry-run=server 2>&1 || true")
        );

    private async Task RestoreAsync(Node node)
    {
        await using var server = new WebhookServer(node.Gateway());
        await server.StartAsync();
        await nodes.Installer.BootstrapAsync(node, cancellationToken: TestContext.Current.CancellationToken);
        await node.ApplyAsync($"{Policy}\n---\n{Webhook(server)}");
        await node.BackUpWithNewKeyAsync(CarriedFiles.Key, CarriedFiles.Bundle);
        (await node.CpctlAsync("reset", "--yes")).EnsureSuccess();
        server.IsLost = true;

        string[] restore = ["restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--yes"];
        await node.KillAtAsync("bootstrap", "objects", restore);
        (await node.CpctlAsync(restore)).Says(0, "ValidatingAdmissionPolicyBinding no-secrets, ValidatingWebhookConfiguration gate");

        await node.ApplyAsync(Backend());
        await Eventually.HoldsAsync("the webhook's pod runs, and the status names the webhook", Limit, async () =>
        {
            var ready = await node.KubectlAsync("get deployment gate -o jsonpath='{.status.readyReplicas}'");
            var notices = $"{(await node.ControlPlaneAsync())["status"]?["notices"]}";
            return ready == "1" && notices.Contains("gate still fails open", StringComparison.Ordinal) ? null : $"'{ready}' {notices}";
        });
        server.IsLost = false;

        await IsDeniedAsync(node, $"configmap {WebhookServer.Forbidden}", "denied the request");
        await IsDeniedAsync(node, "secret generic any", "with binding 'no-secrets' denied request");
        await Eventually.EqualsAsync("the webhook fails closed again", Limit, "Fail 20", () =>
            node.KubectlAsync(
                "get validatingwebhookconfiguration gate "
                    + "-o jsonpath='{.webhooks[0].failurePolicy} {.webhooks[0].timeoutSeconds}{.metadata.labels}'"
            )
        );
        await node.KubectlAsync("create configmap allowed");
    }
}
