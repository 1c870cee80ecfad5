using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>Collects the values that one group of benchmarks measures, round by round.</summary>
internal sealed class Measurements
{
    private readonly List<(Row Row, Sample Sample)> _samples = [];
    private readonly List<(Row Row, Timeline Cpctl, Timeline? Kubeadm)> _timelines = [];

    public void Add(Row row, double ours, double? rival = null) => _samples.Add((row, new Sample(ours, rival)));

    public void Add(Row row, Timeline cpctl, Timeline? kubeadm = null) => _timelines.Add((row, cpctl, kubeadm));

    /// <summary>
    /// Builds a row's figure. A row with fewer rounds than requested counts as not measured; rows completed before a failure stay.
    /// </summary>
    public Figure FigureOf(string group, Row row, int rounds, string whyNot) =>
        _samples.Where(one => one.Row == row).Select(one => one.Sample).ToArray() is var samples && samples.Length >= rounds
            ? new Figure(group, row, samples)
            : new Figure(group, row, [], whyNot);

    public IEnumerable<RecordedWork> Timelines() =>
        _timelines
            .GroupBy(one => one.Row)
            .Select(own => new RecordedWork(
                own.Key.Id,
                own.Key.Work,
                [.. own.Select(one => one.Cpctl)],
                [.. own.Select(one => one.Kubeadm).OfType<Timeline>()]
            ));
}
