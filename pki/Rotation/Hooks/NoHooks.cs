namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>The hooks of a key whose rotation depends only on the control-plane nodes and the signers.</summary>
internal sealed class NoHooks : IRotationHooks;
