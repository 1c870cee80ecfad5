using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Maps the etcd keys of a cluster whose prefix may differ from that of <see cref="WellKnownEtcdKeys"/>.</summary>
/// <param name="prefix">kube-apiserver's --etcd-prefix.</param>
internal sealed class EtcdPrefixMapper(string prefix)
{
    private readonly string _prefix = "/" + prefix.Trim('/') + "/";

    /// <summary>Rewrites an etcd key from the old cluster's --etcd-prefix to the default one; null for a key outside that prefix.</summary>
    public string? Normal(ReadOnlySpan<byte> key)
    {
        var text = Encoding.UTF8.GetString(key);
        return text.StartsWith(_prefix, StringComparison.Ordinal) ? WellKnownEtcdKeys.Root + text[_prefix.Length..] : null;
    }
}
