using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class JoinRequestPolicyTests
{
    private static readonly KubeNode Ready = new()
    {
        Status = new KubeNodeStatus { Conditions = [new Condition { Type = "Ready", Status = ConditionStatus.True }] },
    };

    /// <summary>Name → (what is spoiled, reason); reason null means it is admitted all the same.</summary>
    private static readonly Dictionary<string, (Action<JoinCase> Spoil, string? Reason)> Table = new(StringComparer.Ordinal)
    {
        ["nothing wrong"] = (_ => { }, null),
        ["token gone"] = (c => c.TokenSecret = null, "TokenGone"),
        ["token of another id"] = (
            c => c.TokenSecret = BootstrapTokenSecret.Create(BootstrapToken.Generate(), c.Role, JoinCase.Now.AddHours(1), null),
            "TokenGone"
        ),
        ["token of another type"] = (c => c.TokenSecret!.Type = "Opaque", "TokenGone"),
        ["token for workers"] = (c => c.SetToken("auth-extra-groups", WellKnownNames.WorkerBootstrappers), "TokenForOtherRole"),
        ["token for others"] = (
            c => c.SetToken("auth-extra-groups", "system:bootstrappers:kubeadm:default-node-token"),
            "TokenForOtherRole"
        ),
        ["group not in the request"] = (c => c.Groups = ["system:bootstrappers"], "TokenForOtherRole"),
        ["token expired"] = (c => c.SetToken("expiration", "2030-01-02T03:04:05Z"), "TokenExpired"),
        ["token expiry unreadable"] = (c => c.SetToken("expiration", "tomorrow"), "TokenExpired"),
        ["token used by another key"] = (c => c.UseToken("sha256:00"), "TokenUsed"),
        ["token used by this key"] = (c => c.UseToken(c.KeyFingerprint), null),
        ["name of a control-plane node"] = (c => c.ControlPlaneNode = new ControlPlaneNode(), "NameTaken"),
        ["same name, same sealing key"] = (c => AdmitEarlier(c, sealedTo: c.Sealing.PublicKey.Fingerprint), null),
        ["same name, another sealing key"] = (c => AdmitEarlier(c, sealedTo: "sha256:11"), "NameTaken"),
        ["name of a ready node"] = (c => c.KubeNode = Ready, "NameTaken"),
        ["name of a dead node"] = (c => c.KubeNode = new KubeNode { Status = new KubeNodeStatus() }, null),
        ["address of another node"] = (c => c.Addresses["10.0.0.12"] = "cp1", "AddressTaken"),
        ["its own address"] = (c => c.Addresses["10.0.0.12"] = "cp2", null),
        ["nobody's user"] = (c => c.Username = "jane", "NotEntitled"),
        ["an agent for itself"] = (
            c =>
            {
                c.Username = "cpctl:agent:cp2";
                c.Groups = ["cpctl:agents"];
            },
            "NotEntitled"
        ),
        ["server usage"] = (c => c.Usages = ["digital signature", "server auth"], "Malformed"),
        ["both usages"] = (c => c.Usages = ["digital signature", "client auth", "server auth"], "Malformed"),
        ["garbage"] = (c => c.Pem = "garbage", "Malformed"),
        ["empty"] = (c => c.Pem = "", "Malformed"),
        ["signature by another key"] = (c => c.Pem = Forged(c.Pem), "Malformed"),
        ["no sealing key"] = (c => c.Pem = Pem(c, uris: []), "Malformed"),
        ["two sealing keys"] = (c => c.Pem = Pem(c, uris: [c.Sealing.PublicKey.Urn, c.Sealing.PublicKey.Urn]), "Malformed"),
        ["sealing key off the curve"] = (c => c.Pem = Pem(c, uris: ["urn:cpctl:sealing:AAAA"]), "Malformed"),
        ["masters"] = (c => c.Pem = Pem(c, subject: "CN=cpctl:agent:cp2, O=system:masters"), "Malformed"),
        ["two groups"] = (c => c.Pem = Pem(c, subject: "CN=cpctl:agent:cp2, O=cpctl:agents, O=system:masters"), "Malformed"),
        ["an operator's name"] = (c => c.Pem = Pem(c, subject: "CN=cpctl:operator:cp2, O=cpctl:agents"), "Malformed"),
        ["another node's name in SAN"] = (c => c.Pem = Pem(c, names: ["cp1"]), "Malformed"),
        ["a name more"] = (c => c.Pem = Pem(c, names: ["cp2", "kubernetes"]), "Malformed"),
        ["an address more"] = (c => c.Pem = Pem(c, addresses: ["10.0.0.12", "10.0.0.13"]), "Malformed"),
        ["loopback address"] = (c => c.Pem = Pem(c, addresses: ["127.0.0.1"]), "Malformed"),
        ["capital letters"] = (c => c.Pem = Pem(c, subject: "CN=cpctl:agent:CP2, O=cpctl:agents", names: ["CP2"]), "Malformed"),
        ["a name with dots"] = (c => c.Pem = Pem(c, subject: "CN=cpctl:agent:a.b, O=cpctl:agents", names: ["a.b"]), null),
        ["a mail address"] = (c => c.Pem = Pem(c, mail: "root@example"), "Malformed"),
        ["an authority's constraints"] = (c => c.Pem = Pem(c, isAuthority: true), "Malformed"),
        ["the API server's name"] = (
            c => c.Pem = NodeCsrBuilder.Create("kubernetes", "10.0.0.12", NodeRole.ControlPlane, c.Key, c.Sealing.PublicKey),
            "NameReserved"
        ),
    };

    private static readonly Dictionary<string, (Action<JoinCase> Spoil, string? Reason)> WorkerTable = new(StringComparer.Ordinal)
    {
        ["nothing wrong"] = (_ => { }, null),
        ["token used by another worker"] = (c => c.UseToken("sha256:00"), null),
        ["token for control planes"] = (
            c => c.SetToken("auth-extra-groups", WellKnownNames.ControlPlaneBootstrappers),
            "TokenForOtherRole"
        ),
        ["name of a control-plane node"] = (c => c.ControlPlaneNode = new ControlPlaneNode(), "NameTaken"),
        ["the endpoint's name"] = (c => Name(c, "lb"), "NameReserved"),
        ["the endpoint's address"] = (c => Address(c, "10.0.0.10"), "AddressTaken"),
        ["the service address"] = (c => Address(c, "10.96.0.1"), "AddressTaken"),
        ["a sealing key"] = (
            c => c.Pem = Pem(c, subject: "CN=cpctl:agent:cp2, O=cpctl:workers", uris: [c.Sealing.PublicKey.Urn]),
            "Malformed"
        ),
        ["a number as name"] = (c => Name(c, "666"), "NameReserved"),
        ["a hexadecimal number as name"] = (c => Name(c, "0x1f"), "NameReserved"),
        ["an address as name"] = (c => Name(c, "1.2.3.4"), "NameReserved"),
        ["a name in the cluster's domain"] = (c => Name(c, "w1.cluster.local"), null),
        ["a Service's name"] = (c => Name(c, "hook.shop.svc"), "NameReserved"),
        ["a Service's full name"] = (c => Name(c, "hook.shop.svc.cluster.local"), "NameReserved"),
        ["a name that the API server's wildcard covers"] = (c => Name(c, "eu.api.example"), "NameReserved"),
        ["a mapped address"] = (c => Address(c, "::ffff:10.0.0.10"), "Malformed"),
        ["an address in NAT64"] = (c => Address(c, "64:ff9b::10.0.0.10"), "Malformed"),
        ["an address of services"] = (c => Address(c, "10.97.3.4"), "AddressTaken"),
        ["an address of the second family"] = (
            c =>
            {
                c.Spec.Networking.PodSubnet = "10.244.0.0/16,fd00:1::/56";
                Address(c, "fd00::12");
            },
            "OtherAddressFamily"
        ),
        ["an address of pods"] = (c => Address(c, "10.244.3.4"), "AddressTaken"),
        ["the name of a worker that is not Ready"] = (
            c =>
            {
                c.ControlPlaneNode = JoinCase.Worker(key: "sha256:00");
                c.KubeNode = new KubeNode { Status = new KubeNodeStatus() };
            },
            "NameTaken"
        ),
        ["a running node, with the token of its adoption"] = (c => Adopt(c, "cp2"), null),
        ["the token of another node's adoption"] = (c => Adopt(c, "w7"), "TokenForOtherNode"),
        ["a control-plane node, with a token of its name"] = (
            c =>
            {
                Adopt(c, "cp2");
                c.ControlPlaneNode = new ControlPlaneNode();
            },
            "NameTaken"
        ),
        ["the name of a worker from before keys were written down"] = (c => c.ControlPlaneNode = JoinCase.Worker(), "NameTaken"),
        ["its own name, with the key it had"] = (
            c =>
            {
                c.ControlPlaneNode = JoinCase.Worker(key: c.KeyFingerprint);
                c.KubeNode = Ready;
            },
            null
        ),
        ["its own name, its token remembers the key"] = (
            c =>
            {
                c.ControlPlaneNode = JoinCase.Worker();
                c.UseToken(c.KeyFingerprint);
            },
            null
        ),
        ["the key of one that was evicted"] = (c => c.Evict("w7", "u7", c.KeyFingerprint), "NodeEvicted"),
        ["the name of one that was evicted, with a new key"] = (c => c.Evict("cp2", "u7", "sha256:00"), null),
        ["its own renewal"] = (
            c =>
            {
                Renew(c, uid: "u2", JoinCase.Worker());
                c.KubeNode = Ready;
            },
            null
        ),
        ["its own renewal, identity without uid"] = (c => Renew(c, uid: null, JoinCase.Worker()), null),
        ["the renewal of one that was removed"] = (c => c.AskAsWorker("u2"), "NodeRemoved"),
        ["the renewal of one that was removed and made its Node again"] = (
            c =>
            {
                c.AskAsWorker("u2");
                c.KubeNode = Ready;
            },
            "NodeRemoved"
        ),
        ["the renewal of an old disk whose name is used again"] = (c => Renew(c, uid: "u1", JoinCase.Worker()), "NodeRemoved"),
        ["the renewal of an old disk without uid whose name is used again"] = (
            c => Renew(c, uid: null, JoinCase.Worker(key: "sha256:00")),
            "NodeRemoved"
        ),
        ["the renewal of a worker whose name is a control-plane node's"] = (
            c => Renew(c, uid: "u2", new ControlPlaneNode { Metadata = new ObjectMeta { Uid = "u2" } }),
            "NodeRemoved"
        ),
        ["the renewal of one that was evicted"] = (
            c =>
            {
                Renew(c, uid: "u2", JoinCase.Worker());
                c.Evict("cp2", "u2");
            },
            "NodeEvicted"
        ),
        ["the renewal of one that was evicted, without uid"] = (
            c =>
            {
                Renew(c, uid: null, JoinCase.Worker());
                c.Evict("cp2", "u1");
            },
            "NodeEvicted"
        ),
        ["a renewal at another address"] = (c => Renew(c, uid: "u2", JoinCase.Worker(ip: "10.0.0.13")), "AddressOfAnother"),
        ["another worker's renewal"] = (
            c =>
            {
                c.Username = "cpctl:agent:w9";
                c.Groups = ["cpctl:workers"];
                c.TokenSecret = null;
            },
            "NotEntitled"
        ),
        ["renewal as control plane"] = (
            c =>
            {
                c.Username = "cpctl:agent:cp2";
                c.Groups = ["cpctl:workers"];
                c.Pem = NodeCsrBuilder.Create("cp2", "10.0.0.12", NodeRole.ControlPlane, c.Key, c.Sealing.PublicKey);
            },
            "NotEntitled"
        ),
    };

    public static TheoryData<string> ControlPlaneCases => [.. Table.Keys];

    public static TheoryData<string> WorkerCases => [.. WorkerTable.Keys];

    [Theory]
    [MemberData(nameof(ControlPlaneCases))]
    public void Decide_ControlPlane_ByTable(string name) => Check(NodeRole.ControlPlane, Table[name]);

    [Theory]
    [MemberData(nameof(WorkerCases))]
    public void Decide_Worker_ByTable(string name) => Check(NodeRole.Worker, WorkerTable[name]);

    private static void Check(NodeRole role, (Action<JoinCase> Spoil, string? Reason) row)
    {
        using var join = new JoinCase(role);
        row.Spoil(join);

        var decision = JoinRequestPolicy.Decide(join.Facts);

        Assert.Equal(row.Reason ?? "CpctlPolicy", decision.Reason);
        Assert.Equal(row.Reason is null, decision.Approved);
        Assert.DoesNotContain(join.Token.Value, decision.Message);
    }

    /// <summary>Builds the request of the control-plane node cp2, with the given parts replaced.</summary>
    private static string Pem(
        JoinCase join,
        string subject = "CN=cpctl:agent:cp2, O=cpctl:agents",
        string[]? names = null,
        string[]? addresses = null,
        string[]? uris = null,
        string? mail = null,
        bool isAuthority = false
    )
    {
        var request = join.Key.Request(new X500DistinguishedName(subject));
        var san = new SubjectAlternativeNameBuilder();
        Array.ForEach(names ?? ["cp2"], san.AddDnsName);
        Array.ForEach(addresses ?? ["10.0.0.12"], address => san.AddIpAddress(IPAddress.Parse(address)));
        Array.ForEach(uris ?? [join.Sealing.PublicKey.Urn], uri => san.AddUri(new Uri(uri)));
        if (mail is not null)
            san.AddEmailAddress(mail);

        request.CertificateExtensions.Add(san.Build());
        if (isAuthority)
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));

        return request.CreateSigningRequestPem();
    }

    /// <summary>Damages the signature of a certificate request, which is in its last bytes.</summary>
    private static string Forged(string pem)
    {
        var der = PemEncoding.Find(pem) is var fields ? Convert.FromBase64String(pem[fields.Base64Data]) : [];
        der[^5] ^= 1;
        return PemEncoding.WriteString("CERTIFICATE REQUEST", der);
    }

    private static void Name(JoinCase c, string name) => c.Pem = NodeCsrBuilder.Create(name, "10.0.0.12", NodeRole.Worker, c.Key, null);

    private static void Address(JoinCase c, string ip) => c.Pem = NodeCsrBuilder.Create("cp2", ip, NodeRole.Worker, c.Key, null);

    private static void AdmitEarlier(JoinCase join, string sealedTo)
    {
        join.ControlPlaneNode = new ControlPlaneNode();
        join.SealedTo = sealedTo;
    }

    private static void Renew(JoinCase join, string? uid, ControlPlaneNode stored)
    {
        join.AskAsWorker(uid);
        join.ControlPlaneNode = stored;
    }

    private static void Adopt(JoinCase join, string node)
    {
        join.KubeNode = Ready;
        join.TokenSecret!.Metadata.Annotations = new Dictionary<string, string> { [WellKnownNames.AdoptsAnnotation] = node };
    }
}
