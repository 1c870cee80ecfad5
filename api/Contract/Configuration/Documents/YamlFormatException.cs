namespace Cpctl.Api.Contract.Configuration;

/// <summary>Thrown when a text is not valid YAML, or uses YAML that cpctl does not support.</summary>
public sealed class YamlFormatException : Exception
{
    public YamlFormatException(string message, Position position, Exception? inner = null)
        : base(message, inner)
    {
        Position = position;
    }

    public Position Position { get; }
}
