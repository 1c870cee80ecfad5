using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Host;

/// <summary>The dependencies of every sequence on a node: clock, host and node paths.</summary>
public record NodeServices(TimeProvider Time, IHost Host, NodePaths Paths);
