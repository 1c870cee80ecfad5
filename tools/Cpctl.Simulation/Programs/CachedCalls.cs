using Cpctl.Api.Contract;

namespace Cpctl.Simulation.Programs;

/// <summary>Keeps the results of pure functions for one run.</summary>
internal sealed class CachedCalls : PureCalls
{
    private readonly Dictionary<(Delegate Function, object Input), object?> _results = [];

    public override TResult Call<TInput, TResult>(TInput input, Func<TInput, TResult> function) =>
        (TResult)(_results.TryGetValue((function, input), out var known) ? known : _results[(function, input)] = function(input))!;
}
