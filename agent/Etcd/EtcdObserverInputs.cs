using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Etcd;

/// <param name="Endpoints">Candidate client URLs of members, https://host:port.</param>
/// <param name="Epoch">The cluster's last known epoch, a number that each restore or recovery increases.</param>
/// <param name="AllowOutage">spec.rollout.allowOutage.</param>
/// <param name="Published">The members' status as the operator published it; null if there is none.</param>
/// <param name="Pending">The membership change that the operator reports as pending, and what it waits for.</param>
/// <param name="QuotaBytes">The quota in the manifest of this node's etcd; 0 if it is unknown.</param>
internal sealed record EtcdObserverInputs(
    IReadOnlyList<string> Endpoints,
    long Epoch,
    bool AllowOutage,
    string? Pending = null,
    EtcdClusterStatus? Published = null,
    long QuotaBytes = 0
);
