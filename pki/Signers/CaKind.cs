namespace Cpctl.Pki.Signers;

/// <summary>The three CAs of a cluster: the cluster CA, etcd's and the front proxy's.</summary>
public enum CaKind
{
    Cluster,
    Etcd,
    FrontProxy,
}
