using Cpctl.NodeLocal;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// A marker file which records that the ClusterRoleBinding of <see cref="LeafCatalog.AdministratorsGroup"/> exists. Until it does (during
/// an installation, restore or upgrade), admin certificates can't rely on that group, which would have no permissions.
/// </summary>
public static class AdministratorsMarker
{
    public static bool IsSet(NodePaths paths) => File.Exists(paths.AdministratorsMarker);

    /// <summary>Creates the marker file. Call it only after the administrators' ClusterRoleBinding has been seen in the API.</summary>
    public static void Set(NodePaths paths) => AtomicFile.Write(paths.AdministratorsMarker, "", FileModes.Secret);
}
