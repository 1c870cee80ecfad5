using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Installs the toolchain's etcd as a systemd service with a CA of its own, as Kubespray and KubeKey do.</summary>
internal static class HostEtcd
{
    /// <summary>Shell lines that give etcdctl access to the node's member: an installer's if there is one, else that of the pod.</summary>
    public const string Access = """
        pki=/etc/kubernetes/pki/etcd
        export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=$pki/ca.crt
        export ETCDCTL_CERT=$pki/healthcheck-client.crt ETCDCTL_KEY=$pki/healthcheck-client.key $(grep -s ^ETCDCTL_ /etc/etcd.env)
        """;

    private const string Folder = "/etc/ssl/etcd/ssl";

    /// <summary>kubeadm's field etcd for the service. All API servers use the first node's client certificate.</summary>
    public static JsonObject External(Node[] members) =>
        new()
        {
            ["external"] = new JsonObject
            {
                ["endpoints"] = new JsonArray([.. members.Select(member => (JsonNode)$"https://{member.Address}:2379")]),
                ["caFile"] = $"{Folder}/ca.pem",
                ["certFile"] = $"{Folder}/node-{members[0].Name}.pem",
                ["keyFile"] = $"{Folder}/node-{members[0].Name}-key.pem",
            },
        };

    /// <param name="names">The members' names, in the order of the nodes.</param>
    /// <param name="settings">Further lines of /etc/etcd.env.</param>
    public static async Task InstallAsync(Node[] members, string[] names, string settings, CancellationToken cancellationToken)
    {
        var certificates = await InstallerLayout.RunAsync(members[0], Certificates(members), cancellationToken);
        var peers = string.Join(',', members.Zip(names, (member, name) => $"{name}=https://{member.Address}:2380"));
        await Task.WhenAll(
            members.Zip(names, (member, name) =>
                InstallerLayout.RunAsync(member, Service(name, peers, settings, certificates), cancellationToken)
            )
        );
    }

    /// <summary>A script that prints an archive of the CA and of three certificates for each member, which all have every name.</summary>
    private static string Certificates(Node[] members)
    {
        var names = string.Join(',', members.Select(member => $"DNS:{member.Name},IP:{member.Address}"));
        return $$"""
            cd "$(mktemp -d)"
            openssl req -x509 -newkey rsa:2048 -nodes -keyout ca-key.pem -out ca.pem -subj /CN=etcd-ca -days 36500
            printf '%s\n' basicConstraints=CA:FALSE extendedKeyUsage=clientAuth,serverAuth \
              subjectAltName=DNS:localhost,DNS:etcd,DNS:etcd.kube-system.svc,IP:127.0.0.1,{{names}} > extensions
            for host in {{string.Join(' ', members.Select(member => member.Name))}}; do
              for use in member admin node; do
                openssl req -new -newkey rsa:2048 -nodes -keyout $use-$host-key.pem -subj /CN=etcd-$use-$host |
                  openssl x509 -req -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 36500 -extfile extensions -out $use-$host.pem
              done
            done > /dev/null
            tar cz *.pem | base64 -w0
            """;
    }

    private static string Service(string member, string peers, string settings, string certificates) =>
        $$"""
            useradd --system etcd
            mkdir -p {{Folder}}; base64 -d <<< '{{certificates}}' | tar xz -C {{Folder}}
            chown -R etcd /etc/ssl/etcd; chmod -R 700 /etc/ssl/etcd /var/lib/etcd
            cp /opt/etcd/etcd /usr/local/bin/etcd
            cat > /etc/etcd.env <<END
            ETCD_NAME={{member}}
            ETCD_DATA_DIR=/var/lib/etcd
            ETCD_LISTEN_CLIENT_URLS=https://$ip:2379,https://127.0.0.1:2379
            ETCD_ADVERTISE_CLIENT_URLS=https://$ip:2379
            ETCD_LISTEN_PEER_URLS=https://$ip:2380
            ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$ip:2380
            ETCD_INITIAL_CLUSTER={{peers}}
            ETCD_INITIAL_CLUSTER_STATE=new
            ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
            ETCD_HEARTBEAT_INTERVAL=250
            ETCD_ELECTION_TIMEOUT=5000
            ETCD_AUTO_COMPACTION_RETENTION=8
            ETCD_METRICS=basic
            ETCD_PROXY=off
            {{settings}}
            ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
            ETCDCTL_CACERT={{Folder}}/ca.pem
            ETCDCTL_CERT={{Folder}}/admin-$name.pem
            ETCDCTL_KEY={{Folder}}/admin-$name-key.pem
            END
            for side in ETCD ETCD_PEER; do
              printf "${side}_%s\n" CLIENT_CERT_AUTH=true TRUSTED_CA_FILE={{Folder}}/ca.pem \
                CERT_FILE={{Folder}}/member-$name.pem KEY_FILE={{Folder}}/member-$name-key.pem
            done >> /etc/etcd.env
            cat > /etc/systemd/system/etcd.service <<END
            [Service]
            Type=notify
            NotifyAccess=all
            User=root
            EnvironmentFile=/etc/etcd.env
            ExecStart=/usr/local/bin/etcd
            Restart=always
            RestartSec=10s
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload
            systemctl enable --now etcd || { journalctl -u etcd -n 30 >&2; exit 1; }
            sed -i s/STATE=new/STATE=existing/ /etc/etcd.env
            """;
}
