namespace Cpctl.Api.Contract.Resources;

/// <summary>The optional features that an agent supports.</summary>
public sealed record AgentCapabilitiesStatus
{
    /// <summary>
    /// The agent lists all encrypted resource types in the API server's EncryptionConfiguration. If an agent lacks this capability, its
    /// node's API server can decrypt only Secrets.
    /// </summary>
    public const string EncryptedResources = "encrypted-resources";

    /// <summary>
    /// The agent probes KMS plugins, and does not start an API server until the plugins that the API server needs respond.
    /// </summary>
    public const string KmsPlugins = "kms-plugins";

    /// <summary>The names of the capabilities, sorted. Their meaning never changes.</summary>
    public IReadOnlyList<string> Names { get; set; } = [];

    /// <summary>
    /// The version of the agent that reported these capabilities. If the node now runs another version, they are stale: an agent that is
    /// too old to report capabilities leaves the previous list in the status.
    /// </summary>
    public string? AgentVersion { get; set; }
}
