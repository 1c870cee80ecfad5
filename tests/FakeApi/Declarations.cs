using System.IO.Enumeration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.FakeApi;

/// <summary>Decides what the declarations of controllers allow, and where two of them overlap.</summary>
internal static class Declarations
{
    /// <summary>Returns a client that refuses what the declaration lacks.</summary>
    public static DeclaredClient For(this IKubernetesClient client, ControllerAccessDeclaration declaration) =>
        new(client, () => declaration);

    public static ControllerAccessDeclaration Of(IController controller) =>
        controller.GetType().GetProperty("Declaration")?.GetValue(null) as ControllerAccessDeclaration
        ?? throw new InvalidOperationException($"{controller.GetType().Name} needs a public static property Declaration.");

    public static string PluralOf(string kind) => kind == "NetworkPolicy" ? "networkpolicies" : kind.ToLowerInvariant().TrimEnd('s') + "s";

    public static bool MayRead(this ControllerAccessDeclaration controller, string plural) =>
        plural == "events"
        || controller.Reads.Concat(controller.Writes.SelectMany(part => part.Kinds)).Any(kind => PluralOf(kind) == plural);

    public static bool MayWrite(this ControllerAccessDeclaration controller, string plural, string name, string path) =>
        plural == "events"
        || controller.Writes.Any(part => part.Kinds.Any(kind => PluralOf(kind) == plural) && HasName(part, name) && HasField(part, path));

    /// <summary>Whether some field of some object belongs to both parts.</summary>
    public static bool Overlaps(this ControllerWriteScope one, ControllerWriteScope other) =>
        one.Subset == other.Subset
        && one.Kinds.Intersect(other.Kinds, StringComparer.Ordinal).Any()
        && (HasName(one, other.Name) || HasName(other, one.Name))
        && (one.Fields.Count == 0 || one.Fields.Any(path => HasField(other, path)) || other.Fields.Any(path => HasField(one, path)));

    private static bool HasName(ControllerWriteScope part, string name)
    {
        var pattern = string.Join('*', part.Name.Split('<', '>').Where((_, index) => index % 2 == 0));
        return FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
    }

    private static bool HasField(ControllerWriteScope part, string path) =>
        (part.Fields.Count == 0 || part.Fields.Any(own => IsWithin(path, own))) && (part.Except is null || !IsWithin(path, part.Except));

    private static bool IsWithin(string path, string parent) => path == parent || path.StartsWith(parent + ".", StringComparison.Ordinal);
}
