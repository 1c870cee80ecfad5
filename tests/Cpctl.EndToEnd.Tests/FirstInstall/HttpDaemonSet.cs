namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>A DaemonSet and Service named "answers". etcd's image has what they need: a plain HTTP server, and a client of it.</summary>
internal static class HttpDaemonSet
{
    public static string WithService(string ns, string etcdImage, string serviceField) =>
        $$"""
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: answers, namespace: {{ns}} }
            spec:
              selector: {matchLabels: {app: answers} }
              template:
                metadata: {labels: {app: answers} }
                spec:
                  containers:
                  - name: etcd
                    image: "{{etcdImage}}"
                    command: [etcd, --data-dir=/tmp/data, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://127.0.0.1:2379"]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: answers, namespace: {{ns}} }
            spec: { {{serviceField}}, selector: {app: answers}, ports: [{port: 80, targetPort: 2379}]}
            """;
}
