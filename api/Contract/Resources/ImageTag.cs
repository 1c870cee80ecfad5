namespace Cpctl.Api.Contract.Resources;

/// <summary>Parses the tag of an image name. The tag gives the version even when a digest determines what is pulled.</summary>
public static class ImageTag
{
    /// <summary>Returns the tag; null if the name has none.</summary>
    public static string? Of(string image)
    {
        var name = image.Split('@')[0];
        var colon = name.LastIndexOf(':');
        return colon > name.LastIndexOf('/') ? name[(colon + 1)..] : null;
    }

    /// <summary>The name without tag and digest.</summary>
    public static string Repository(string image) => Of(image) is { } tag ? image.Split('@')[0][..^(tag.Length + 1)] : image.Split('@')[0];

    /// <summary>Replaces an image name's tag and drops its digest. A name that already has this tag is returned unchanged.</summary>
    public static string With(string image, string tag) => Of(image) == tag ? image : $"{Repository(image)}:{tag}";

    /// <summary>Returns the version in the tag; null if the tag is not a version.</summary>
    public static ReleaseVersion? Version(string image) => ReleaseVersion.TryParse(Of(image));
}
