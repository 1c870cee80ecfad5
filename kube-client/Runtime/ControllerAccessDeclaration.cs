namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Declares what a controller reads and writes. Only tests use it: they compare it with the controller's constructor and requests, look for
/// fields with two writers, and generate the tables of docs/architecture.md. Nothing enforces it at run time.
/// </summary>
/// <param name="Name">The controller's name in logs, metrics and reported failures.</param>
/// <param name="Reads">The kinds that the controller reads, from caches or from the API, besides the kinds that it writes.</param>
/// <param name="Writes">What the controller writes, besides Events, which every controller may record.</param>
public sealed record ControllerAccessDeclaration(string Name, IReadOnlyList<string> Reads, IReadOnlyList<ControllerWriteScope> Writes);

/// <summary>
/// A set of API objects, or of their fields, that a controller declares it writes. It must have a single writer, unless <c>Sharing</c>
/// explains how several writers cooperate.
/// </summary>
/// <param name="Kinds">The kinds of the objects.</param>
/// <param name="Name">
/// The objects' name, as <c>namespace/name</c> where they have a namespace. A word in angle brackets stands for any text.
/// </param>
/// <param name="Fields">Paths such as <c>status.gate</c>, or <see cref="Existence"/>; empty for the whole object.</param>
/// <param name="Contains">What these objects or fields hold, as Markdown for docs/architecture.md.</param>
public sealed record ControllerWriteScope(IReadOnlyList<string> Kinds, string Name, IReadOnlyList<string> Fields, string Contains)
{
    /// <summary>The name that matches every object of a kind.</summary>
    public const string AnyName = "<name>";

    /// <summary>A pseudo field path which declares that the controller creates or deletes the object.</summary>
    public const string Existence = "existence";

    /// <summary>A nested field path that is excluded from the declared fields; null for none.</summary>
    public string? Except { get; init; }

    /// <summary>
    /// A description of the objects when no name pattern can select them, such as "of a service account" for Secrets. These objects are
    /// assumed not to overlap with other declared objects.
    /// </summary>
    public string? Subset { get; init; }

    /// <summary>How several writers of these fields avoid undoing each other's work; null if there is one writer.</summary>
    public string? Sharing { get; init; }
}
