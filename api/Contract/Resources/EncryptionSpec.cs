using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings for how the API servers encrypt Secrets and other resources in etcd (encryption at rest).</summary>
public sealed record EncryptionSpec
{
    public EncryptionProvider Provider { get; set; } = EncryptionProvider.Secretbox;

    /// <summary>The resources to encrypt besides Secrets, such as <c>configmaps</c> and <c>deployments.apps</c>.</summary>
    public IReadOnlyList<string> Resources { get; set; } = [];

    /// <summary>The KMS plugin that encrypts resources at rest; null uses a key that cpctl manages.</summary>
    public KmsSpec? Kms { get; set; }
}

/// <summary>A KMS v2 plugin on every control-plane node, with the fields of the API server's EncryptionConfiguration.</summary>
public sealed record KmsSpec
{
    public string Name { get; set; } = "";

    /// <summary>The KMS plugin's socket as unix:///PATH; see <see cref="KmsEndpoint"/>.</summary>
    public string Endpoint { get; set; } = "";

    /// <summary>How long an API server waits for the plugin to respond.</summary>
    public string Timeout { get; set; } = "3s";
}

/// <summary>Provider of the API server's EncryptionConfiguration.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<EncryptionProvider>))]
public enum EncryptionProvider
{
    [JsonStringEnumMemberName("secretbox")]
    Secretbox,

    [JsonStringEnumMemberName("aesgcm")]
    Aesgcm,

    /// <summary>
    /// The aescbc provider, used only to read data restored from a cluster that cpctl did not create. The CRD schema does not allow this
    /// value.
    /// </summary>
    [JsonStringEnumMemberName("aescbc")]
    Aescbc,

    /// <summary>A KMS plugin holds the keys. Users select it by setting <see cref="EncryptionSpec.Kms"/>, not by this value.</summary>
    [JsonStringEnumMemberName("kms")]
    Kms,

    /// <summary>No encryption, as in an adopted cluster until its first key rotation. Users can't select this value.</summary>
    [JsonStringEnumMemberName("identity")]
    Identity,
}
