namespace Cpctl.Api.Contract.Resources;

/// <summary>An object of any kind, of which only the metadata is read.</summary>
public sealed record MetadataOnlyObject : IKubeObject
{
    public string? ApiVersion { get; set; }

    public string? Kind { get; set; }

    public ObjectMeta Metadata { get; set; } = new();
}
