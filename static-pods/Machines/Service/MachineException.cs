namespace Cpctl.StaticPods.Machines.Service;

/// <summary>The machine does not take a setting. The message is a clause for people.</summary>
internal sealed class MachineException(string message) : Exception(message)
{
    /// <summary>Why work on the machine failed; null when it did not.</summary>
    public static async Task<string?> ProblemOfAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Whatever it is: a service that ended here would start again with the same step, and never go back.
            return e.Message;
        }
    }
}
