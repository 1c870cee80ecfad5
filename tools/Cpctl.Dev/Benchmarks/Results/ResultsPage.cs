using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>The results of a run as Markdown.</summary>
internal static class ResultsPage
{
    /// <param name="isInTurns">Whether the earlier results are those of another build in the same run.</param>
    public static string Text(SuiteResults results, SuiteResults? earlier, bool isInTurns = false) =>
        string.Join(
            '\n',
            [.. Summary(results, earlier, isInTurns), .. results.Timelines.SelectMany(work => Work(work, results.Conditions.Cores)), ""]
        );

    /// <summary>The part of the page that needs no pictures.</summary>
    public static IEnumerable<string> Summary(SuiteResults results, SuiteResults? earlier, bool isInTurns = false) =>
        [
            "# Benchmarks",
            "",
            $"{results.Conditions}.",
            "",
            Score(results.Figures),
            "Figures are medians, with the best and the worst round in brackets. Failed requests are those of the worst round.",
            .. Table(["work", "cpctl", "rival", "result", "goal", "met"], results.Figures.Select(Cells)),
            "",
            $"Time to measure: {string.Join(", ", results.GroupSeconds.Select(group => $"{group.Key} {group.Value:0} s"))}.",
            .. earlier is null ? [] : Comparison(earlier, results, isInTurns),
        ];

    private static string[] Cells(Figure figure)
    {
        var row = figure.Row;
        var goal =
            row.Goal is null ? ""
            : row.Unit == Unit.Failures ? "none"
            : $"≤ {InTermsOfGoal(row, row.Goal.Limit)}";
        if (figure.Ours is not { } ours)
            return [row.Work, "", row.Rival ?? "", "", goal, $"not measured: {figure.WhyNotMeasured}"];
        var values = figure.Rounds.Select(round => round.Ours).ToArray();
        return
        [
            row.Work,
            values.Length > 1 ? $"{row.Text(ours)} ({row.Text(values.Min())} to {row.Text(values.Max())})" : row.Text(ours),
            figure.Rival is { } rival ? $"{row.Rival}: {row.Text(rival)}" : "",
            figure.Result is { } result && row.Goal!.Kind != GoalKind.AtMost ? InTermsOfGoal(row, result) : "",
            goal,
            figure.IsMet switch
            {
                true => "yes",
                false => "**no**",
                null => "",
            },
        ];
    }

    private static string Score(IReadOnlyList<Figure> figures)
    {
        var goals = figures.Where(figure => figure.Row.Goal is not null).ToLookup(figure => figure.IsMet);
        return $"Goals: {goals[true].Count()} met, {goals[false].Count()} missed, {goals[null].Count()} not measured.";
    }

    private static string InTermsOfGoal(Row row, double value) =>
        row.Goal!.Kind switch
        {
            GoalKind.TimesRival => $"{value:0.00} ×",
            GoalKind.BeyondRival => $"{row.Text(value)} more",
            _ => row.Text(value),
        };

    private static IEnumerable<string> Comparison(SuiteResults earlier, SuiteResults results, bool isInTurns)
    {
        var pairs = FigureChange.Pairs(earlier.Figures, results.Figures);
        var changes = pairs.Where(pair => pair.IsBeyondNoise()).OrderByDescending(change => change.IsWorse).ToArray();
        var worse = changes.Count(change => change.IsWorse);
        var shown = isInTurns ? pairs : changes;
        return
        [
            "",
            isInTurns ? "## Beside the earlier build, measured in turns" : "## Beside the earlier run",
            "",
            $"{earlier.Conditions}.",
            "",
            $"Rows that both runs measured: {pairs.Count}. Worse: {worse}. Better: {changes.Length - worse}.",
            $"A change counts if it is more than {FigureChange.Noise * 100:0} % and beyond every earlier round.",
            "If the rival changed alike, the machine did.",
            .. shown.Count == 0 ? [] : Table(["work", "before", "now", "change", "rival's change"], shown.Select(Cells)),
        ];
    }

    private static string[] Cells(FigureChange change)
    {
        var (before, now, row) = (change.Before, change.Now, change.Now.Row);
        var verdict =
            !change.IsBeyondNoise() ? "the same"
            : change.IsWorse ? "**worse**"
            : "better";
        return
        [
            row.Work,
            row.Text(before.Ours!.Value),
            row.Text(now.Ours!.Value),
            $"{verdict} {Percent(before.Ours, now.Ours)}".TrimEnd(),
            Percent(before.Rival, now.Rival),
        ];

        static string Percent(double? before, double? now) =>
            before > 0 && now is not null ? $"{((now / before) - 1) * 100:+0;-0;0} %" : "";
    }

    private static IEnumerable<string> Work(RecordedWork work, int cores)
    {
        var installers = work.Installers();
        var programs = Programs
            .Installers.Append(Programs.Other)
            .Where(name => installers.Any(one => one.Rounds.Any(round => round.CpuSeconds.ContainsKey(name))));
        return
        [
            "",
            $"## Timeline: {work.Work}",
            .. installers.SelectMany(one => new[] { "", $"![{one.Name}]({work.PictureFile(one.Name)})" }),
            .. Table(
                ["", .. installers.Select(one => $"with {one.Name}")],
                [
                    .. Programs.Components.Select(Cpu),
                    Medians("**CPU of these components**", Components),
                    .. programs.Select(Cpu),
                    Medians($"**floor**: the components' CPU on {cores} cores", round => Components(round) / cores),
                    Medians("time", round => round.Seconds),
                    Medians("time beside the floor", round => round.Seconds / (Components(round) / cores), "×"),
                ]
            ),
        ];

        string[] Cpu(string program) => Medians($"CPU of {program}", round => round.CpuSeconds.GetValueOrDefault(program));

        string[] Medians(string name, Func<Timeline, double> of, string unit = "s") =>
            [name, .. installers.Select(one => $"{Quantile.Median(one.Rounds.Select(of)):0.0} {unit}")];

        static double Components(Timeline round) => Programs.Components.Sum(program => round.CpuSeconds.GetValueOrDefault(program));
    }

    private static IEnumerable<string> Table(string[] head, IEnumerable<string[]> rows) =>
        ["", Line(head), $"|{string.Concat(head.Select(_ => "---|"))}", .. rows.Select(Line)];

    /// <summary>Formats a table row. Cells are escaped, because failure reasons quote other programs' output.</summary>
    private static string Line(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.ReplaceLineEndings(" ").Replace("|", "\\|", StringComparison.Ordinal)))} |";
}
