using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Tests.Contract.Configuration.Schema;

/// <summary>A valid and an invalid value of a spec field, on which cpctl and the API server's CEL rules must agree.</summary>
/// <param name="Field">Below spec, in a spec with defaults.</param>
/// <param name="Accepted">A value in YAML.</param>
/// <param name="Refused">The nearest one that breaks the rule.</param>
/// <param name="Message">A part of the API server's refusal.</param>
internal sealed record CelRuleCase(string Field, string Accepted, string Refused, string Message)
{
    private const string Directory = "destination: {directory: /srv/backups}";
    private const string Recipient = "recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]";
    private const string Provider = "issuerURL: 'https://login.example.org', clientID: a, groupsPrefix: b";
    private const string Source = "source: 'https://example.org/index.json'";

    public static IReadOnlyList<CelRuleCase> All { get; } =
    [
        new("clusterName", "kubernetes", "other", "CAs and kubeconfig files"),
        new("networking.podSubnet", "10.244.0.0/16", "10.243.0.0/16", "addresses and names"),
        new("networking.serviceSubnet", "10.96.0.0/12", "10.96.0.0/16", "addresses and names"),
        new("networking.dnsDomain", "cluster.local", "other.local", "addresses and names"),
        new("backup", $"{{{Directory}, plaintext: true}}", $"{{{Directory}}}", "either recipients"),
        new("backup", $"{{{Directory}, {Recipient}}}", $"{{{Directory}, {Recipient}, plaintext: true}}", "either recipients"),
        new("backup", $"{{{Directory}, plaintext: true}}", "{destination: {}, plaintext: true}", "one destination"),
        new("updates", $"{{{Source}, publicKeys: [RW{new string('Q', 54)}]}}", $"{{{Source}, publicKeys: []}}", "verified signature"),
        new("etcd.heartbeatInterval", "10ms", "9ms", "10ms to 10s"),
        new("etcd.electionTimeout", "50s", "50.001s", "50ms to 50s"),
        new("etcd.electionTimeout", "500ms", "499ms", "5 heartbeats"),
        new("etcd.autoCompactionRetention", "720h", "720h1s", "0s to 720h"),
        new("etcd.extraFilesFrom", "[{secret: a}]", "[{}]", "secret or configMap"),
        new("scheduler.extraFilesFrom", "[{configMap: a}]", "[{secret: a, configMap: a}]", "secret or configMap"),
        new("apiServer.eventTTL", "1m", "59s", "1m to 720h"),
        new("apiServer.eventTTL", "720h", "720h1s", "1m to 720h"),
        new("apiServer.shutdownDelayDuration", "5m", "301s", "0s to 5m"),
        new("apiServer.enableAdmissionPlugins", "[AlwaysPullImages]", "[AlwaysDeny]", "refuses every write"),
        new("apiServer.disableAdmissionPlugins", "[Priority]", "[NodeRestriction]", "can't be disabled"),
        new(
            "apiServer",
            "{enableAdmissionPlugins: [AlwaysPullImages], disableAdmissionPlugins: [Priority]}",
            "{enableAdmissionPlugins: [Priority], disableAdmissionPlugins: [Priority]}",
            "one of the lists"
        ),
        new("apiServer.oidc", $"{{{Provider}, groupsClaim: c}}", $"{{{Provider}}}", "groupsClaim is not set"),
        new("certificates", "{authorityValidity: 5m, leafValidity: 2m}", "{authorityValidity: 299s, leafValidity: 2m}", "5m to 876000h"),
        new("certificates.authorityValidity", "876000h", "876001h", "5m to 876000h"),
        new("certificates.leafValidity", "2m", "119s", "2m to 876000h"),
        new("certificates.leafValidity", "87600h", "87601h", "outlive its CA"),
        new("certificates.renewBefore", "4380h", "4380h1s", "half of leafValidity"),
        new("rollout.verifyTimeout", "10s", "9s", "10s to 2h"),
        new("rollout.verifyTimeout", "2h", "2h1s", "10s to 2h"),
        new("rollout.minReadySeconds", "150", "151", "half of verifyTimeout"),
        new("controlPlane", "{replicas: 3, sparePool: a}", "{replicas: 2, sparePool: a}", "1, 3, 5 or 7"),
        new(
            "controlPlane",
            "{replicas: 3, sparePool: a, replaceAfter: 1m}",
            "{replicas: 3, sparePool: a, replaceAfter: 59s}",
            "1m to 168h"
        ),
        new("archives.minAge", "24h", "23h59m", "24h to 876000h"),
        new("archives.maxAge", "168h", "167h", "shorter than minAge"),
        new("archives.maxCount", "2", "1", "less than keep"),
    ];

    /// <summary>The cases for NodePools. Both values have the same list key, because API servers check only edits of an entry.</summary>
    public static IReadOnlyList<CelRuleCase> OfPools { get; } =
    [
        new("machine.files", "[{path: /etc/motd, content: a}]", "[{path: /etc/motd}]", "either content or secret"),
        new("machine.units", "[{name: kubelet.service}]", "[{name: kubelet.service, state: Stopped}]", "take no state"),
    ];

    /// <summary>Builds an object whose spec contains only this field, with the given value.</summary>
    public JsonNode With(string value) =>
        Enumerable.Reverse($"spec.{Field}".Split('.')).Aggregate(Yaml.Read(value)!, (inner, name) => new JsonObject { [name] = inner });
}
