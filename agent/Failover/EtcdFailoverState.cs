namespace Cpctl.Agent.Failover;

/// <summary>Where new etcd connections of this node's API server go.</summary>
public enum EtcdFailoverState
{
    /// <summary>Connections go to the node's own etcd member; the normal state.</summary>
    Closed,

    /// <summary>Connections go to another node's etcd member.</summary>
    Open,

    /// <summary>Connections go to the temporary etcd of a first install, because this node's member is not a voter yet.</summary>
    Temporary,

    /// <summary>Connections fail, because an agent that has exited left its redirect behind. The rule expires within seconds.</summary>
    Left,
}
