namespace Cpctl.Pki.Signers;

internal sealed class CaKeyRingDocument
{
    public required CaDocument Active { get; init; }
    public CaDocument? Next { get; init; }
    public IReadOnlyList<CaDocument> Retired { get; set; } = [];
}
