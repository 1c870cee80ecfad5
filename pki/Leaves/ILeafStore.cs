using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

internal interface ILeafStore
{
    string Path { get; }

    /// <summary>Reads the stored certificate and key; null when either is missing.</summary>
    StoredLeaf? Read();

    /// <summary>Replaces certificate and key together.</summary>
    void Write(string chain, PrivateKey key);
}

/// <summary>A stored leaf, unparsed. A class rather than a record, so that ToString reveals no key.</summary>
internal sealed class StoredLeaf(string chain, string key, bool keyExposed)
{
    internal string Chain { get; } = chain;
    internal string Key { get; } = key;
    internal bool KeyExposed { get; } = keyExposed;
}
