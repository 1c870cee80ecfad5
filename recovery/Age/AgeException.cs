namespace Cpctl.Recovery.Age;

/// <summary>An age file can't be opened. The message says what is wrong, and where.</summary>
internal sealed class AgeException : Exception
{
    public AgeException(AgeFailure failure, string message, Exception? inner = null)
        : base(message, inner) => Failure = failure;

    public AgeFailure Failure { get; }
}

/// <summary>Why an age-encrypted file can't be opened.</summary>
internal enum AgeFailure
{
    /// <summary>The file is not an age file, or uses another version of the format.</summary>
    NotAge,

    /// <summary>The file was encrypted to none of the given keys.</summary>
    OtherKey,

    /// <summary>The file was changed or truncated after it was written.</summary>
    Damaged,
}
