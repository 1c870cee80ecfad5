using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>One validation error in a ControlPlane.</summary>
/// <param name="Path">The field, as in <c>spec.networking.podSubnet</c>; empty for the document as a whole.</param>
/// <param name="Remedy">What to write instead.</param>
public sealed record ConfigProblem(string Path, string What, string Why, string Remedy)
{
    /// <summary>What is wrong. If the text quotes a URL, the URL's password is hidden.</summary>
    public string What { get; init; } = UrlPasswordRedactor.Hide(What);

    /// <summary>The position in the file; null when the object did not come from a file.</summary>
    public TextPosition? Position { get; init; }

    /// <summary>Whether the problem is the field's name rather than its value.</summary>
    public bool IsAboutName { get; init; }

    /// <summary>The file name; null when the object did not come from a file.</summary>
    public string? File { get; init; }

    /// <summary>Formats the problem as one line in the style of a compiler: <c>cluster.yaml:12:5: spec.version: …</c></summary>
    public override string ToString()
    {
        var place = (File, Position) switch
        {
            (null, _) => "",
            (_, null) => $"{File}: ",
            _ => $"{File}:{Position}: ",
        };
        return $"{place}{(Path.Length == 0 ? "" : Path + ": ")}{What}; {Why}. {Remedy}";
    }
}
