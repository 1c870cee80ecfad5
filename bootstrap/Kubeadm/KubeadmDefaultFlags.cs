using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// The flags that kubeadm always writes, and that cpctl replaces with its own. An entry "flag" matches any value; "flag=value" matches only
/// that value, or a file of that name in any directory. Source: kubeadm's phases/controlplane and phases/etcd.
/// </summary>
public static class KubeadmDefaultFlags
{
    private const string Etcd = """
        advertise-client-urls cert-file=/etcd/server.crt client-cert-auth=true data-dir experimental-initial-corrupt-check=true
        experimental-watch-progress-notify-interval=5s feature-gates=InitialCorruptCheck=true initial-advertise-peer-urls initial-cluster
        initial-cluster-state key-file listen-client-urls listen-metrics-urls=http://127.0.0.1:2381 listen-metrics-urls=http://[::1]:2381
        listen-peer-urls name peer-cert-file=/etcd/peer.crt peer-client-cert-auth=true peer-key-file peer-trusted-ca-file=/etcd/ca.crt
        snapshot-count=10000 trusted-ca-file=/etcd/ca.crt watch-progress-notify-interval=5s
        """;

    private const string ApiServer = """
        advertise-address allow-privileged=true authorization-mode=Node,RBAC client-ca-file=/ca.crt enable-admission-plugins=NodeRestriction
        enable-bootstrap-token-auth=true etcd-cafile etcd-certfile etcd-keyfile etcd-servers insecure-port=0 kubelet-client-certificate
        kubelet-client-key kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname proxy-client-cert-file proxy-client-key-file
        requestheader-allowed-names=front-proxy-client requestheader-client-ca-file=/front-proxy-ca.crt
        requestheader-extra-headers-prefix=X-Remote-Extra- requestheader-group-headers=X-Remote-Group
        requestheader-username-headers=X-Remote-User secure-port=6443 service-account-key-file=/sa.pub
        service-account-signing-key-file=/sa.key tls-cert-file=/apiserver.crt tls-private-key-file
        """;

    private const string Scheduler = """
        authentication-kubeconfig authorization-kubeconfig bind-address=127.0.0.1 bind-address=::1 kubeconfig leader-elect=true port=0
        """;

    private const string ControllerManager = $"""
        {Scheduler} allocate-node-cidrs=true client-ca-file=/ca.crt cluster-signing-cert-file=/ca.crt cluster-signing-key-file
        controllers=*,bootstrapsigner,tokencleaner requestheader-client-ca-file=/front-proxy-ca.crt root-ca-file=/ca.crt
        service-account-private-key-file=/sa.key use-service-account-credentials=true
        """;

    /// <summary>Flags that other installers add and that can be dropped, because the component or cpctl behaves that way anyway.</summary>
    private const string Harmless = """
        anonymous-auth=true apiserver-count authorization-mode=RBAC,Node endpoint-reconciler-type=lease insecure-bind-address
        service-account-lookup=true auto-tls=false enable-v2=false force-new-cluster=false initial-cluster-token peer-auto-tls=false
        pre-vote=true proxy=off strict-reconfig-check=true listen-metrics-urls=http://localhost:2381
        """;

    private static readonly Dictionary<string, string[]> ByComponent = new(StringComparer.Ordinal)
    {
        [ComponentNames.Etcd] = Words(Etcd),
        [ComponentNames.ApiServer] = Words(ApiServer),
        [ComponentNames.ControllerManager] = Words(ControllerManager),
        [ComponentNames.Scheduler] = Words(Scheduler),
    };

    public static bool Has(string component, string flag, string value) => Matches(ByComponent[component], flag, value);

    /// <summary>Whether a flag can be left out of the spec. For the API server's --bind-address, 0.0.0.0 and :: are equivalent.</summary>
    internal static bool IsHarmless(string component, string flag, string value) =>
        Has(component, flag, value)
        || Matches(Words(Harmless), flag, value)
        || (component, flag, value) is (ComponentNames.ApiServer, "bind-address", "0.0.0.0" or "::");

    private static bool Matches(string[] entries, string flag, string value) => Array.Exists(entries, entry => entry.Split('=', 2) switch
            {
                [var name, ['/', ..] file] => name == flag && value.EndsWith(file, StringComparison.Ordinal),
                [var name, var usual] => name == flag && value.Equals(usual, StringComparison.OrdinalIgnoreCase),
                _ => entry == flag,
            });

    private static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
