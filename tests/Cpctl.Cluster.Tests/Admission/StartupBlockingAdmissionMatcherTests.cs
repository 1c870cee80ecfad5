using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Admission;

namespace Cpctl.Cluster.Tests.Admission;

/// <summary>Which webhooks and policies can keep a cluster from starting. All others must stay as they are.</summary>
[Trait("Category", "Unit")]
public sealed class StartupBlockingAdmissionMatcherTests
{
    private const string DaemonSets = """
        items:
        - {metadata: {namespace: network}, spec: {template: {spec: {priorityClassName: system-node-critical}}}}
        - {metadata: {namespace: shop}, spec: {template: {spec: {}}}}
        """;

    private static readonly string[] Names = ["default", "kube-system", "cpctl-system", "gate", "network", "shop"];

    private readonly StartupBlockingAdmissionMatcher _requests = new(
        [
            .. Names.Select(name => new Namespace
            {
                Metadata = new()
                {
                    Name = name,
                    Labels = new Dictionary<string, string> { ["name"] = name },
                },
            }),
        ],
        Yaml.Read(DaemonSets)!.AsObject()
    );

    /// <param name="exempt">The namespaces that the webhook's selector leaves out. Its own pods run in gate.</param>
    [Theory]
    [InlineData("*", "*", "kube-system, gate", true)]
    [InlineData("*", "*/*", "default, kube-system, cpctl-system, gate, network", true)]
    [InlineData("", "namespaces", "none", true)]
    [InlineData("", "secrets", "kube-system, gate", true)]
    [InlineData("", "nodes/status", "none", true)]
    [InlineData("coordination.k8s.io", "leases", "none", true)]
    [InlineData("certificates.k8s.io", "certificatesigningrequests", "none", true)]
    [InlineData("cpctl.dev", "*", "none", true)]
    [InlineData("", "pods", "gate, network", true)] // kube-proxy
    [InlineData("", "pods", "kube-system, network", true)] // its own pods
    [InlineData("", "pods", "kube-system, gate", true)] // the network plugin
    [InlineData("", "pods", "kube-system, gate, network", false)]
    [InlineData("cert-manager.io", "*/*", "none", false)]
    [InlineData("networking.k8s.io", "ingresses", "none", false)]
    public void Webhook_ByItsRuleAndNamespaces(string group, string resource, string exempt, bool isInTheWay)
    {
        var selector = $"namespaceSelector: {{matchExpressions: [{{key: name, operator: NotIn, values: [{exempt}]}}]}}";

        Assert.Equal(isInTheWay, _requests.ReachWebhook(Webhook(Rule(group, resource), selector)));
    }

    [Theory]
    [InlineData("namespaceSelector: {}", true)]
    [InlineData("namespaceSelector: {matchLabels: {inject: enabled}}", false)]
    [InlineData("namespaceSelector: {matchLabels: {name: kube-system}}", true)]
    [InlineData("namespaceSelector: {matchExpressions: [{key: name, operator: In, values: [shop]}]}", false)]
    [InlineData("namespaceSelector: {matchExpressions: [{key: inject, operator: Exists}]}", false)]
    [InlineData("namespaceSelector: {matchExpressions: [{key: ignore, operator: DoesNotExist}]}", true)]
    [InlineData("objectSelector: {matchLabels: {inject: enabled}}", false)]
    public void Webhook_OfAllNamespacedObjects_ByItsSelector(string selector, bool isInTheWay) =>
        Assert.Equal(isInTheWay, _requests.ReachWebhook(Webhook(Rule("*", "*", scope: "Namespaced"), selector)));

    [Fact]
    public void Webhook_OnlyOfConnections_IsNotInTheWay() =>
        Assert.False(_requests.ReachWebhook(Webhook(Rule("", "pods/exec", operation: "CONNECT"), "objectSelector: {}")));

    [Theory]
    [InlineData("{}", true)]
    [InlineData("{matchResources: {namespaceSelector: {matchLabels: {name: shop}}}}", false)]
    public void Policy_ByItsBinding(string binding, bool isInTheWay)
    {
        var policy = Yaml.Read($"matchConstraints: {{resourceRules: [{Rule("", "secrets")}]}}");

        Assert.Equal(isInTheWay, _requests.ReachPolicy(policy, Yaml.Read(binding)!));
        Assert.False(_requests.ReachPolicy(policy: null, Yaml.Read(binding)!));
    }

    private static string Rule(string group, string resource, string operation = "CREATE", string scope = "*") =>
        $"{{apiGroups: ['{group}'], resources: ['{resource}'], operations: [{operation}], scope: '{scope}'}}";

    private static JsonNode Webhook(string rule, string selector) =>
        Yaml.Read($"clientConfig: {{service: {{namespace: gate}}}}\nrules: [{rule}]\n{selector}")!;
}
