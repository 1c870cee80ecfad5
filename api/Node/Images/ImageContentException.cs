namespace Cpctl.Api.Node.Images;

/// <summary>A file can't be extracted from an image. The message says why and what to do.</summary>
public sealed class ImageContentException(string message, Exception? inner = null) : Exception(message, inner);
