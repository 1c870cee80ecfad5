using System.Runtime.InteropServices;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>A position in a text. Line and column count from 1.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly record struct TextPosition(int Line, int Column)
{
    public override string ToString() => $"{Line}:{Column}";
}
