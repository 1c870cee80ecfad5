namespace Cpctl.Api.Contract;

/// <summary>
/// Calls slow functions whose result depends only on their input, such as parsers of keys. cpctl keeps no result. The simulation does,
/// because it starts thousands of processes that read the same files.
/// </summary>
public abstract class PureCalls
{
    public static PureCalls Current { get; set; } = new UncachedCalls();

    /// <param name="function">A static method or lambda. Nobody may change or dispose its result.</param>
    public virtual TResult Call<TInput, TResult>(TInput input, Func<TInput, TResult> function)
        where TInput : notnull => function(input);

    private sealed class UncachedCalls : PureCalls;
}
