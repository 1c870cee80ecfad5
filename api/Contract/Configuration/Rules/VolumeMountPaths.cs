namespace Cpctl.Api.Contract.Configuration;

/// <summary>Compares the mount paths of a container's volumes.</summary>
internal static class VolumeMountPaths
{
    /// <summary>Whether the paths are equal or one contains the other, so that one volume would hide all or part of the other.</summary>
    public static bool Overlap(string one, string other) =>
        (one + "/").StartsWith(other + "/", StringComparison.Ordinal) || (other + "/").StartsWith(one + "/", StringComparison.Ordinal);
}
