using Cpctl.NodeLocal.Registries;

namespace Cpctl.Agent.State;

/// <summary>The cluster's registry credentials, which the node applies when the rollout reaches it.</summary>
/// <param name="Version">The resourceVersion of their Secret, which reveals nothing about a password; null if there is no Secret.</param>
/// <param name="File">The Secret's parsed Docker config file; null if the Secret is missing or invalid.</param>
internal sealed record PendingCredentials(string? Version, DockerConfigCredentials? File);
