namespace Cpctl.Machines.Service;

/// <summary>A setting could not be applied to the machine. The message is a human-readable clause.</summary>
internal sealed class MachineException(string message) : Exception(message)
{
    /// <summary>Runs the work and returns its error message; null when it succeeded.</summary>
    public static async Task<string?> ProblemOfAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Catch every error: if the service crashed here, it would restart at the same step and never revert the configuration.
            return e.Message;
        }
    }
}
