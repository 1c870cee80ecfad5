using Cpctl.Cli.Services;

namespace Cpctl.Cli.Images;

/// <summary>Selects the configuration whose images a <c>cpctl images</c> command works on.</summary>
/// <param name="Config">A configuration file; null uses the running cluster's configuration.</param>
/// <param name="Kubeconfig">The kubeconfig for reading the running cluster's configuration.</param>
/// <param name="Further">Additional images that the configuration does not name.</param>
internal sealed record ImageSelection(string? Config, ClusterTarget Kubeconfig, IReadOnlyList<string> Further);
