using Cpctl.NodeLocal;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// A marker file which records that the ClusterRoleBinding of <see cref="LeafCatalog.AdministratorsGroup"/> exists. While the binding is
/// missing (during an installation, restore or upgrade), that group has no permissions, so admin certificates can't rely on it.
/// </summary>
public static class AdminRoleBindingMarkerFile
{
    public static bool IsSet(NodePaths paths) => File.Exists(paths.AdministratorsMarker);

    /// <summary>Creates the marker file. Call it only after the administrators' ClusterRoleBinding has been seen in the API.</summary>
    public static void Set(NodePaths paths) => AtomicFile.Write(paths.AdministratorsMarker, "", FileModes.Secret);
}
