using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;

namespace Cpctl.Agent;

/// <summary>What the agent provides to the extra controllers that it hosts (see <see cref="AgentOptions.Duties"/>).</summary>
/// <param name="client">Has the agent's permissions. The agent owns and disposes it.</param>
/// <param name="controlPlane">The last observed ControlPlane; null until one has been read.</param>
public sealed class AgentControllerContext(IKubernetesClient client, NodeIdentity node, Func<ControlPlane?> controlPlane)
{
    public IKubernetesClient Client => client;

    public NodeIdentity Node => node;

    public ControlPlane? ControlPlane => controlPlane();
}
