namespace Cpctl.Agent.MainLoop;

/// <summary>What the loop does after a step.</summary>
internal enum StepOutcome
{
    /// <summary>Something changed: observe again at once.</summary>
    Done,

    /// <summary>The node is waiting for something: observe again soon.</summary>
    Waiting,

    /// <summary>There is nothing to do: observe again later.</summary>
    Idle,

    /// <summary>This agent stops, because another agent on the node takes over.</summary>
    HandedOver,
}
