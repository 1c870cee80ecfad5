namespace Cpctl.Api.Contract.Configuration;

/// <summary>Thrown when a text is not valid YAML, or uses YAML that cpctl does not support.</summary>
public sealed class YamlFormatException(string message, TextPosition position, Exception? inner = null) : Exception(message, inner)
{
    public TextPosition Position { get; } = position;
}
