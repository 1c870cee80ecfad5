namespace Cpctl.Recovery.Destinations.S3;

/// <summary>A folder of a bucket.</summary>
/// <param name="Endpoint">Scheme, host and port of the store.</param>
/// <param name="Prefix">The folder's path, without leading or trailing slashes; empty for the root of the bucket.</param>
/// <param name="Region">The AWS region, which is part of every request's signature.</param>
/// <param name="PathStyle">True puts the bucket's name into the URL's path, false into its host name.</param>
internal sealed record S3Location(Uri Endpoint, string Bucket, string Prefix, string Region, bool PathStyle)
{
    internal string KeyPrefix => Prefix.Length == 0 ? "" : $"{Prefix}/";

    /// <summary>Formats the location as an s3:// URL.</summary>
    public override string ToString() => $"s3://{Bucket}{(Prefix.Length == 0 ? "" : "/")}{Prefix}";

    /// <summary>
    /// Returns the object key of a file. The name is validated because it may come from a backup's untrusted metadata file.
    /// </summary>
    /// <exception cref="IOException">The name is not a plain file name.</exception>
    internal string KeyOf(string name) =>
        name.Length > 0 && !name.Contains('/', StringComparison.Ordinal) && name is not ("." or "..")
            ? KeyPrefix + name
            : throw new IOException($"\"{name}\" is not a file name");

    /// <returns>Empty if the key is outside the folder, or is the folder itself, which some stores list.</returns>
    internal string NameOf(string key) => key.StartsWith(KeyPrefix, StringComparison.Ordinal) ? key[KeyPrefix.Length..] : "";
}
