namespace Cpctl.Simulation.Scenarios;

/// <summary>Finds fewer events that break the same rule, by delta debugging: it leaves out ever smaller parts of the story.</summary>
internal static class Shrinker
{
    /// <returns>The shortest story that was found, and what it broke.</returns>
    public static (Story Story, RunResult Result) Shrink(Story story, RunResult result, int mostRuns, TextWriter progress)
    {
        var (rule, runs) = (result.Violation!.Rule, 0);
        for (var size = story.Events.Count; size > 0 && runs < mostRuns; )
        {
            // Later events go first: leaving them out does not change what happens before them.
            var before = story.Events.Count;
            for (var end = before; end > 0; end -= size)
                Try(story with { Events = [.. story.Events.Take(Math.Max(0, end - size)), .. story.Events.Skip(end)] });
            size = size == 1 && story.Events.Count < before ? 1 : Math.Min(size / 2, story.Events.Count);
        }

        Try(story with { Seconds = story.Events.Select(one => one.At).DefaultIfEmpty().Max() });
        Try(story with { Shape = story.Shape with { Workers = 0 } });
        Try(story with { Shape = story.Shape with { Spares = 0 } });
        return (story, result);

        void Try(Story smaller)
        {
            if (smaller == story || runs >= mostRuns)
                return;

            var tried = StoryRun.Play(smaller);
            runs = tried.Violation?.Rule == StoryRun.Stuck ? mostRuns : runs + 1;
            if (tried.Violation?.Rule != rule)
                return;

            (story, result) = (smaller, tried);
            progress.WriteLine($"run {runs}: {story.Events.Count} events break the rule");
        }
    }
}
