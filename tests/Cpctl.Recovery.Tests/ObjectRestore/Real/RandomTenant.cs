using System.Text.Json.Nodes;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>Fills a tenant with random objects. The Churn "root" owns some of them, directly or through others.</summary>
internal sealed class RandomTenant(Tenant tenant, Random random)
{
    private static readonly string[] Scalars =
    [
        "null",
        "true",
        "0",
        "-0.25",
        "9007199254740993",
        "-9223372036854775808",
        "1.5e+300",
        "\"\"",
        "\"007\"",
        "\"<a> & \\\"b\\\"\\n\\u00e9\"",
        "[]",
        "{}",
    ];

    private readonly List<JsonNode> _owners = [];
    private int _pods;

    /// <param name="hasLateRules">Whether to add admission rules afterwards that would refuse or change the objects.</param>
    public async Task FillAsync(bool hasLateRules)
    {
        _owners.Add(await tenant.CreateAsync("churns", "root", $"spec: {Value(3)}"));
        await tenant.CreateAsync("secrets", "login", "stringData: {password: made-up}", Tenant.Reference(_owners[0], controls: true));
        _owners.Add(await tenant.CreateAsync("serviceaccounts", "robot", ""));
        foreach (var number in Enumerable.Range(0, random.Next(10, 20)))
            await AddAsync($"item-{number}");
        if (Chance(70))
            await tenant.CreateBoundClaimAsync("Retain", Owners());
        foreach (var (resource, name) in new[] { ("namespaces", tenant.Name), (Tenant.Definitions, tenant.Definition) })
        {
            var owner = (await tenant.GetAsync(resource, name))!;
            await tenant.CreateAsync("clusterroles", $"{tenant.Name}-of-{resource}", "", Tenant.Reference(owner));
        }

        await tenant.CreateAsync("pods", "privileged", $"spec: {{hostPID: true, {Tenant.Containers} }}");
        await tenant.UntilPodsAsync(++_pods);
        if (hasLateRules)
            await AddRulesAsync();
    }

    private async Task AddAsync(string name)
    {
        var replicas = random.Next(3);
        var (resource, fields, pods) = random.Next(12) switch
        {
            0 or 1 => ("churns", $"spec: {Value(4)}", 0),
            2 => ("churns", $"spec: {Nested(random.Next(60, 200))}", 0),
            3 => ("configmaps", $"data: {{colour: c{random.Next()} }}\nimmutable: {(Chance(30) ? "true" : "false")}", 0),
            4 => ("secrets", $"stringData: {{password: p{random.Next()} }}", 0),
            5 => ("services", $"spec: {{type: NodePort, selector: {{app: {name} }}, ports: [{{port: {random.Next(1, 9999)} }}]}}", 0),
            6 => ("services", Chance(50) ? "spec: {clusterIP: None}" : "spec: {ports: [{port: 53, protocol: UDP}]}", 0),
            7 => ("deployments", Tenant.Workload(name, replicas, $"serviceAccountName: robot, {Tenant.Containers}"), replicas),
            8 => ("statefulsets", Tenant.Workload(name, 1), 1),
            9 => ("jobs", $"spec: {{template: {{spec: {{restartPolicy: Never, {Tenant.Containers} }} }} }}", 1),
            10 => ("pods", $"spec: {{ {Tenant.Containers} }}", 1),
            _ => ("rolebindings", "roleRef: {kind: ClusterRole, name: view}\nsubjects: [{kind: ServiceAccount, name: robot}]", 0),
        };
        var created = await tenant.CreateAsync(resource, name, fields, Owners());
        _pods += pods;
        if (resource is "churns" or "configmaps" or "secrets" or "services")
            _owners.Add(created);
    }

    private async Task AddRulesAsync()
    {
        await tenant.CreateAsync("resourcequotas", "cap", "spec: {hard: {secrets: '0', services: '0', count/jobs.batch: '0'} }");
        await tenant.UntilAsync("resourcequotas", "cap", quota => quota!["status"]?["used"]?["count/jobs.batch"] is not null);
        if (Chance(70))
            await tenant.CreateAsync("limitranges", "defaults", "spec: {limits: [{type: Container, default: {cpu: 100m} }]}");
        if (Chance(70))
        {
            const string labels = """{"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}}""";
            await tenant.PatchAsync("namespaces", tenant.Name, labels);
        }
    }

    private bool Chance(int percent) => random.Next(100) < percent;

    /// <summary>Draws up to two owners among the earlier objects.</summary>
    private List<string> Owners() =>
        [
            .. Enumerable
                .Range(0, random.Next(3))
                .Select(_ => random.Next(_owners.Count))
                .Distinct()
                .Select(index => Tenant.Reference(_owners[index], blocks: Chance(50))),
        ];

    private string Value(int depth) =>
        (depth == 0 ? 0 : random.Next(3)) switch
        {
            0 => Scalars[random.Next(Scalars.Length)],
            1 => $"[{string.Join(", ", Enumerable.Range(0, random.Next(1, 4)).Select(_ => Value(depth - 1)))}]",
            _ => $"{{{string.Join(", ", Enumerable.Range(0, random.Next(1, 4)).Select(key => $"\"a.b/{key}\": {Value(depth - 1)}"))}}}",
        };

    private string Nested(int depth) =>
        depth == 0 ? Value(2)
        : Chance(50) ? $"[null, {Nested(depth - 1)}]"
        : $"{{inner: {Nested(depth - 1)} }}";
}
