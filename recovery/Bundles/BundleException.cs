namespace Cpctl.Recovery.Bundles;

/// <summary>A file is not a backup bundle that this cpctl can read. The message says why.</summary>
internal sealed class BundleException(string message, Exception? inner = null) : Exception(message, inner);
