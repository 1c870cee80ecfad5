using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// The namespace "shop": a Helm release with a Deployment and a Service, a StatefulSet with a retained volume, a Job, a token, and a custom
/// resource that owns a Secret. Its definition names a conversion webhook that does not exist.
/// </summary>
internal sealed class Shop(Node node) : IAsyncDisposable
{
    public const string Key = "/root/shop/recovery.key";
    public const string Backups = "/srv/shop-backups";

    private const string HelmVersion = "v4.2.0";
    private const string Delete = "kubectl delete --ignore-not-found ns/shop ns/shop-copy pv/shop-data crd/tills.shop.example.com";

    private static readonly string Pod =
        "terminationGracePeriodSeconds: 0, tolerations: [{operator: Exists}], "
        + $"containers: [{{name: pause, image: '{SharedCluster.PauseImage}'}}]";

    private bool _isBackedUp;

    /// <summary>Runs a script with kubectl and helm, and stops at its first failure.</summary>
    public async Task<string> RunAsync(string script) =>
        (
            await node.BashAsync(
                $"set -e; export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/root/shop; mkdir -p /root/shop; cd /root/shop\n{script}"
            )
        ).Trim();

    /// <returns>The recipient of <see cref="Key"/>.</returns>
    public Task<string> CreateKeyAsync() => RunAsync($"cpctl backup keygen -o {Key}");

    /// <summary>Makes <see cref="Backups"/> the cluster's destination.</summary>
    /// <param name="continuous">The fields of spec.backup.continuous; null for bundles only.</param>
    public async Task ScheduleBackupsAsync(JsonObject? continuous = null)
    {
        var backup = new JsonObject
        {
            ["recipients"] = new JsonArray(await CreateKeyAsync()),
            ["destination"] = new JsonObject { ["directory"] = Backups },
            ["continuous"] = continuous,
        };
        _isBackedUp = true;
        await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["backup"] = backup }, Cancellation);
    }

    public async Task BackUpContinuouslyAsync()
    {
        await ScheduleBackupsAsync([]);
        await node.ChangesAreStoredAsync(TimeSpan.FromMinutes(6));
    }

    public async Task InstallAsync()
    {
        var helm = await FetchedRelease.FolderAsync("helm", HelmVersion, Log.Progress, Cancellation);
        await RunAsync($"mkdir -p chart/templates; {Delete}");
        await node.CopyInAsync(Path.Combine(helm, "helm"), "/root/shop/helm", Cancellation);
        await node.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: Namespace, metadata: {name: shop} }
            ---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: tills.shop.example.com}
            spec:
              group: shop.example.com
              scope: Namespaced
              names: {kind: Till, plural: tills}
              conversion:
                strategy: Webhook
                webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: shop, name: absent} } }
              versions:
              - name: v1
                served: true
                storage: true
                schema: &any {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
              - {name: v1alpha1, served: false, storage: false, schema: *any}
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: shop-data}
            spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: shop, hostPath: {path: /tmp} }
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, namespace: shop}
            spec:
              serviceName: db
              selector: {matchLabels: {app: db} }
              template: {metadata: {labels: {app: db} }, spec: { {{Pod}} } }
              volumeClaimTemplates:
              - metadata: {name: data}
                spec: {accessModes: [ReadWriteOnce], storageClassName: shop, resources: {requests: {storage: 1Gi} } }
            ---
            apiVersion: batch/v1
            kind: Job
            metadata: {name: import, namespace: shop}
            spec: {parallelism: 0, template: {spec: {restartPolicy: Never, {{Pod}} } } }
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: shop} }
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: robot, namespace: shop, annotations: {kubernetes.io/service-account.name: robot} }
            type: kubernetes.io/service-account-token
            """
        );
        await RunAsync(
            $$$"""
            echo '{apiVersion: v2, name: web, version: 1.0.0}' > chart/Chart.yaml
            cat > chart/templates/web.yaml <<'END'
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web} }
              template: {metadata: {labels: {app: web} }, spec: { {{{Pod}}} } }
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data: {colour: {{ .Values.colour }} }
            END
            helm install web ./chart -n shop --set colour=blue
            kubectl wait --for condition=Established crd/tills.shop.example.com
            uid=$(echo 'apiVersion: shop.example.com/v1
            kind: Till
            metadata: {name: front}' | kubectl -n shop create -f - -o jsonpath='{.metadata.uid}')
            kubectl -n shop apply -f - <<END
            apiVersion: v1
            kind: Secret
            metadata:
              name: till
              ownerReferences: [{apiVersion: shop.example.com/v1, kind: Till, name: front, uid: "$uid", controller: true}]
            stringData: {password: hunter2}
            END
            """
        );
        await IsWholeAsync();
    }

    public Task IsWholeAsync() =>
        Eventually.EqualsAsync("the shop runs", TimeSpan.FromMinutes(3), "1 1 Boundshop-data c2hvcA==", () =>
            RunAsync(
                "kubectl -n shop get deployment/web statefulset/db pvc/data-db-0 secret/robot "
                    + "-o jsonpath='{range .items[*]}{.status.readyReplicas}{.status.phase}{.spec.volumeName}{.data.namespace} {end}'"
            )
        );

    public async ValueTask DisposeAsync()
    {
        if (_isBackedUp)
        {
            await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["backup"] = null }, Cancellation);
            await RunAsync("kubectl delete etcdbackups --all");
            await ControlPlaneHealth.IsWholeAsync([node]);
        }

        await RunAsync(
            $"""
            {Delete} --wait=false
            rm -rf /root/shop {Backups}
            """
        );
    }
}
