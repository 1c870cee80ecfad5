namespace Cpctl.Agent.Failover;

/// <summary>Where new etcd connections of this node's API server go.</summary>
internal enum EtcdFailoverState
{
    /// <summary>To the node's own member; the normal state.</summary>
    Closed,

    /// <summary>To another node's member.</summary>
    Open,

    /// <summary>To the temporary etcd of a first install, because this node's member is not a voter yet.</summary>
    Temporary,

    /// <summary>Nowhere: an agent that has exited left its rule behind. The rule expires within seconds.</summary>
    Left,
}
