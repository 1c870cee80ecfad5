using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>The timelines that were recorded in the rounds of one benchmark, for cpctl and for kubeadm.</summary>
/// <param name="Id">The prefix of the pictures' file names.</param>
/// <param name="Kubeadm">kubeadm's timelines; empty if kubeadm has no equivalent operation.</param>
internal sealed record RecordedWork(string Id, string Work, IReadOnlyList<Timeline> Cpctl, IReadOnlyList<Timeline> Kubeadm)
{
    /// <summary>Draws the median round of each installer. Medians of single phases would not add up to a timeline.</summary>
    public IReadOnlyList<(string File, string Svg)> Pictures()
    {
        var shown = Installers()
            .Select(one => (one.Name, Round: one.Rounds.OrderBy(round => round.Seconds).ElementAt(one.Rounds.Count / 2)))
            .ToArray();
        var axis = shown.Max(one => one.Round.Seconds);
        return [.. shown.Select(one => (PictureFile(one.Name), TimelinePicture.Draw($"{one.Name}, {Work}", one.Round, axis)))];
    }

    public string PictureFile(string installer) => $"{Id}-{installer}.svg";

    public IReadOnlyList<(string Name, IReadOnlyList<Timeline> Rounds)> Installers() =>
        Kubeadm.Count == 0 ? [("cpctl", Cpctl)] : [("cpctl", Cpctl), ("kubeadm", Kubeadm)];
}
