using Cpctl.Agent.Etcd;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Slots;

namespace Cpctl.Agent.MainLoop;

/// <summary>The parts that only a control-plane node has: its etcd member, and the redirects to and from its API server.</summary>
internal sealed record ControlPlaneDependencies(INodeEtcdMember Etcd, IApiServerPortSwitch Slots, IEtcdFailover Failover);
