using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Simulation.Kubernetes;

/// <summary>The objects that an API server writes itself.</summary>
internal static class SystemObjects
{
    private const string Authentication = "extension-apiserver-authentication";

    /// <summary>Creates the namespaces, the Service kubernetes and the components' roles, if they are missing.</summary>
    public static void Ensure(ApiObjects objects, string serviceRange)
    {
        void Add(string plural, string? ns, string name, string labels, string fields)
        {
            if (objects.Get(plural, ns, name) is not null)
                return;

            var scope = ns is null ? "" : $"\"namespace\":\"{ns}\",";
            var json = $$"""{"metadata":{"name":"{{name}}",{{scope}}"labels":{ {{labels}} } }{{fields}} }""";
            objects.Put(plural, StrictJson.Parse(json)!.AsObject());
        }

        foreach (var name in (string[])["default", "kube-system", "kube-public", "kube-node-lease"])
            Add("namespaces", null, name, $"\"kubernetes.io/metadata.name\":\"{name}\"", ""","status":{"phase":"Active"}""");

        var address = IPNetwork.Parse(serviceRange.Split(',')[0]).BaseAddress.GetAddressBytes();
        address[^1]++;
        var spec = $$""","spec":{"clusterIP":"{{new IPAddress(address)}}","ports":[{"name":"https","port":443,"protocol":"TCP"}]}""";
        Add("services", "default", "kubernetes", "\"component\":\"apiserver\"", spec);
        const string Defaults = "\"kubernetes.io/bootstrapping\":\"rbac-defaults\"";
        foreach (var name in (string[])["system:kube-controller-manager", "system:kube-scheduler", "system:volume-scheduler"])
        {
            var user = name.Replace("volume", "kube", StringComparison.Ordinal);
            var subjects = $$""","subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"{{user}}"}]""";
            Add("clusterroles", null, name, Defaults, "");
            Add("clusterrolebindings", null, name, Defaults, $$""","roleRef":{"kind":"ClusterRole","name":"{{name}}"}{{subjects}}""");
        }
    }

    /// <summary>Adds a server's CAs to the ConfigMap that extension API servers read. Like the real server, it removes none.</summary>
    public static void Publish(ApiObjects objects, string bundle, string authorities)
    {
        var stored = objects.Get("configmaps", "kube-system", Authentication);
        var published = (string?)stored?["data"]?[bundle] ?? "";
        if (published.Contains(authorities, StringComparison.Ordinal))
            return;

        var all = AuthorityBundle.Read(published + authorities).Select(one => one.ExportCertificatePem() + "\n");
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = Authentication, ["namespace"] = "kube-system" },
            ["data"] = new JsonObject { [bundle] = string.Concat(all.Distinct(StringComparer.Ordinal)) },
        };
        objects.Put("configmaps", JsonFields.Merge(stored?.DeepClone().AsObject() ?? [], patch));
    }
}
