namespace Cpctl.Agent.Nftables;

/// <summary>cpctl's nftables rules, such as the redirect of port 6443, could not be read or changed.</summary>
/// <param name="message">The nft operation and its error output.</param>
public sealed class NftablesException(string message, Exception? inner = null) : Exception(message, inner);
