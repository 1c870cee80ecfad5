using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks the kubelets' certificate requests, and the APIServices. Pure.</summary>
internal static class CsrAndApiServiceRules
{
    private const string Serving = "kubernetes.io/kubelet-serving";
    private const string NodeUser = "system:node:";

    /// <summary>How long a certificate request may wait for approval. Until then, a pending request is only a notice.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    public static DoctorCheck CertificateRequests { get; } =
        new("certificate-requests", "Kubelets whose newest certificate request is pending", facts =>
            facts.Api.CertificateRequests.Judge(list => Pending(list, facts))
        );

    public static DoctorCheck ApiServices { get; } =
        new("api-services", "APIServices that are not available", facts => facts.Api.ApiServices.Judge(Unavailable));

    /// <summary>Checks only each kubelet's newest request, because abandoned requests stay pending for a day.</summary>
    private static IEnumerable<Finding> Pending(JsonObject list, DoctorObservations facts) =>
        from request in Items(list["items"])
        let signer = $"{request["spec"]?["signerName"]}"
        let user = $"{request["spec"]?["username"]}"
        where signer is Serving or "kubernetes.io/kube-apiserver-client-kubelet"
        where facts.Api.Nodes.Value?.Any(node => NodeUser + node.Metadata.Name == user) == true
        group request by (Signer: signer, Node: user[NodeUser.Length..]) into requests
        let newest = requests.MaxBy(Created)!
        where !Items(newest["status"]?["conditions"]).Any()
        group requests.Key.Node by (IsServing: requests.Key.Signer == Serving, IsOld: facts.Now - Created(newest) > Grace) into nodes
        select new Finding(
            nodes.Key.IsOld ? Severity.Warning : Severity.Notice,
            null,
            nodes.Key.IsServing
                ? $"the kubelet's request for a serving certificate is pending on {NameList.Of(nodes)}; logs and exec need that certificate"
                : $"the kubelet's request for a client certificate is pending on {NameList.Of(nodes)}",
            facts.Remedy(
                "Check the request with `kubectl describe csr`, and run `kubectl certificate approve NAME`. "
                    + "With serverTLSBootstrap, nothing in kubeadm approves serving certificates.",
                "`cpctl status` shows whether the operator works, and its log why it does not approve the request."
            )
        );

    private static IEnumerable<Finding> Unavailable(JsonObject list) =>
        from service in Items(list["items"])
        from condition in Items(service["status"]?["conditions"])
        where $"{condition["type"]}" == "Available" && $"{condition["status"]}" != "True"
        select Finding.Warning(
            $"the APIService {service["metadata"]?["name"]} is not available, so no namespace can be deleted: {condition["message"]}",
            "Repair the pods behind its Service. If the add-on is gone, run `kubectl delete apiservice NAME`."
        );

    private static DateTimeOffset Created(JsonNode request) =>
        DateTimeOffset.TryParse($"{request["metadata"]?["creationTimestamp"]}", CultureInfo.InvariantCulture, out var time)
            ? time
            : default;

    private static IEnumerable<JsonNode> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonNode>();
}
