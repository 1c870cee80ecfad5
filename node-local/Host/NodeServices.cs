namespace Cpctl.NodeLocal.Host;

/// <summary>The dependencies of commands that change a node, such as bootstrap, join and reset: clock, host and node paths.</summary>
public record NodeServices(TimeProvider Time, IHost Host, NodePaths Paths);
