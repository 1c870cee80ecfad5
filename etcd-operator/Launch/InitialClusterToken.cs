namespace Cpctl.Etcd.Launch;

/// <summary>
/// Creates etcd's --initial-cluster-token, from which etcd computes cluster and member ids. The token is random, so that ids never repeat
/// and a member of an old cluster can never be taken for one of a new cluster. It is no secret.
/// </summary>
public static class InitialClusterToken
{
    public static string Create() => $"cpctl-{Random.Shared.GetHexString(32, lowercase: true)}";
}
