using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>The tag in an image's name, which tells the version also where a digest decides what is pulled.</summary>
public static class ImageTag
{
    /// <summary>Null for a name without one.</summary>
    public static string? Of(string image)
    {
        var name = image.Split('@')[0];
        var colon = name.LastIndexOf(':');
        return colon > name.LastIndexOf('/') ? name[(colon + 1)..] : null;
    }

    /// <summary>The name without tag and digest.</summary>
    public static string Repository(string image) => Of(image) is { } tag ? image.Split('@')[0][..^(tag.Length + 1)] : image.Split('@')[0];

    /// <summary>Null when the tag names no release.</summary>
    public static ReleaseVersion? Version(string image) => ReleaseVersion.TryParse(Of(image));
}
