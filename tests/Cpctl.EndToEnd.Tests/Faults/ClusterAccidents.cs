using Cpctl.DevCluster.Images;
using static Cpctl.EndToEnd.Tests.Faults.InterventionCatalogue;
using static Cpctl.EndToEnd.Tests.Faults.SettingInterventions;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Faults for the soak test that could harm every node, or users' own objects.</summary>
internal static class ClusterAccidents
{
    private const string Policy = "kubectl label namespace kube-system pod-security.kubernetes.io/enforce";

    /// <summary>A command that annotates kube-proxy's DaemonSet, which ends its controller's back-off.</summary>
    private const string Nudge = "kubectl -n kube-system annotate daemonset kube-proxy --overwrite accident";

    private const string AddOn = """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"add-on","namespace":"default"}}""";

    public static IReadOnlyList<Intervention> All { get; } =
    [
        OnApi(
            "a policy leaves no kube-proxy",
            InterventionKind.Objects,
            _ => $"{Policy}=baseline --overwrite; sleep 1; kubectl -n kube-system delete pods -l k8s-app=kube-proxy --wait=false",
            target => $"{Policy}-; sleep 1; {Nudge}={target.Number}"
        ) with
        {
            NamedBy = "kube-proxy",
            Needs = InterventionNeeds.AddOns | InterventionNeeds.Writes,
            AtMost = 2,
        },
        OnApi(
            "a wrong image for kube-proxy",
            InterventionKind.Request,
            _ => Version + PatchSpec($$"""{"images": {"kubeProxy": "{{ImageNames.Repository}}/typo:'$version'"} }"""),
            _ => PatchSpec("""{"images": {"kubeProxy": null}}""")
        ) with
        {
            NamedBy = "kube-proxy|typo",
            Needs = InterventionNeeds.AddOns,
            AtMost = 2,
        },
        new(
            "a refused spec names a kubelet",
            InterventionKind.Request,
            target =>
                target.Other.AsAdministratorAsync(
                    Version
                        + "next=v1.$(($(echo $version | cut -d. -f2) + 1)).0; "
                        + PatchSpec(
                            $$"""{"kubelet": {"source": {"type": "Image", "image": "{{ImageNames.Repository}}/kubelet:'$next'"} } }"""
                        )
                ),
            async target =>
            {
                var cordoned = await target.Other.AsAdministratorAsync(
                    "kubectl get nodes -o jsonpath='{.items[?(@.spec.unschedulable)].metadata.name}'; "
                        + PatchSpec("""{"kubelet": {"source": null}}""")
                        + " > /dev/null"
                );
                Assert.True(string.IsNullOrWhiteSpace(cordoned), $"the refused spec has cordoned {cordoned}");
            }
        )
        {
            NamedBy = "kubelet\\.source|SpecValid",
            Needs = InterventionNeeds.Rollout | InterventionNeeds.Cordon | InterventionNeeds.AddOns,
            AtMost = 2,
        },
        OnApi(
            "a virtual address on a wrong interface",
            InterventionKind.Request,
            target => PatchSpec($$"""{"virtualIP": {"address": "{{target.Cluster.UnusedAddress}}", "interface": "eth9"} }"""),
            _ => PatchSpec("""{"virtualIP": null}""")
        ) with
        {
            NamedBy = "eth9",
            Needs = InterventionNeeds.Rollout,
            AtMost = 1,
        },
        new("a rollout on a full node", InterventionKind.Request, FillAsync, EmptyAsync)
        {
            NamedBy = "m of CPU",
            IsOverAsync = target =>
                target.Node.SucceedsAsync(
                    $"grep -L -- --event-ttl={EventTtl(target)} {ManifestFolder}/kube-apiserver* 2>&1 | wc -l | grep -qx 0"
                ),
            Needs = InterventionNeeds.Rollout | InterventionNeeds.EventTtl,
            AtMost = 1,
        },
        new("a set vanishes from the spec", InterventionKind.Request, DropSetAsync, RemoveSetAsync)
        {
            NamedBy = "vanishing",
            Needs = InterventionNeeds.OwnNamespace | InterventionNeeds.AddOns,
            AtMost = 2,
        },
    ];

    private static string Version => "version=$(kubectl get controlplane cluster -o jsonpath={.spec.version}); ";

    /// <summary>
    /// Creates an idle pod that requests all but 40m of the node's CPU, too little for a second API server, and starts an API server
    /// rollout.
    /// </summary>
    private static Task<string> FillAsync(InterventionTarget target) =>
        target.Other.AsAdministratorAsync(
            $$"""
            milli='def milli: if . == null then 0 elif endswith("m") then .[:-1] | tonumber else tonumber * 1000 end;'
            kubectl delete pod filler --ignore-not-found
            all=$(kubectl get node {{target.Node.Name}} -o json | jq "$milli .status.allocatable.cpu | milli")
            used=$(kubectl get pods -A --field-selector spec.nodeName={{target.Node.Name}},status.phase!=Failed -o json |
              jq "$milli [.items[].spec.containers[].resources.requests.cpu | milli] | add")
            kubectl create -f - <<END
            apiVersion: v1
            kind: Pod
            metadata: {name: filler}
            spec:
              nodeName: {{target.Node.Name}}
              terminationGracePeriodSeconds: 0
              containers: [{name: pause, image: "{{ImageNames.Pause}}", resources: {requests: {cpu: $((all - used - 40))m} } }]
            END
            kubectl wait --for=condition=Ready pod/filler --timeout=30s
            {{ChangeEventTtl(target)}}
            """
        );

    /// <summary>
    /// Deletes the filler pod, and asserts that the kubelet did not preempt it for a static pod. Other faults may end it for other reasons.
    /// </summary>
    private static async Task EmptyAsync(InterventionTarget target)
    {
        var reason = await target.Other.AsAdministratorAsync(
            "kubectl get pod filler --ignore-not-found -o jsonpath={.status.reason}; kubectl delete pod filler --ignore-not-found --wait=false"
        );
        Assert.False(reason.Contains("Preempting", StringComparison.Ordinal), $"the rollout has evicted a pod on {target.Node.Name}");
    }

    /// <summary>
    /// Applies a set of manifests and then removes it from the spec, as replacing the ControlPlane with the installation's file does.
    /// </summary>
    private static Task<string> DropSetAsync(InterventionTarget target) =>
        target.Other.AsAdministratorAsync(
            $$"""
            kubectl -n cpctl-system create configmap vanishing --from-literal=a.yaml='{{AddOn}}' --dry-run=client -o yaml | kubectl apply -f -
            {{PatchSpec("""{"manifests": [{"name": "vanishing", "configMap": "vanishing"}]}""")}}
            for i in $(seq 20); do kubectl get configmap add-on && break; sleep 1; done
            kubectl get configmap add-on
            {{PatchSpec("""{"manifests": null}""")}}
            """
        );

    private static async Task RemoveSetAsync(InterventionTarget target)
    {
        var kept = await target.Other.AsAdministratorAsync("kubectl get configmap add-on --ignore-not-found -o name");
        await target.Other.AsAdministratorAsync(
            "kubectl -n cpctl-system delete configmap vanishing --ignore-not-found; kubectl delete configmap add-on --ignore-not-found"
        );
        Assert.False(string.IsNullOrWhiteSpace(kept), "the objects of the set were deleted");
    }
}
