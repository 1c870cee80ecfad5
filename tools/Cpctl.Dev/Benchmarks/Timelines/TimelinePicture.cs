using System.Xml.Linq;

namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>A timeline as SVG: a line for each bar, node after node.</summary>
internal static class TimelinePicture
{
    private const int Width = 1000;
    private const int Left = 200;
    private const int Span = 620;
    private const int Top = 68;
    private const int Line = 17;
    private const int MostTicks = 12;

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    /// <param name="axisSeconds">The length of the time axis. Pictures that are compared use the same value.</param>
    public static string Draw(string title, Timeline timeline, double axisSeconds)
    {
        var lines = new List<XElement>();
        var y = Top;
        foreach (var node in timeline.Bars.GroupBy(bar => bar.Node))
        {
            lines.Add(Text(10, y + 12, node.Key, new XAttribute("font-weight", "bold")));
            foreach (var bar in node)
            {
                lines.AddRange(Draw(bar, X(bar.From), X(bar.To), y));
                y += Line;
            }
            y += Line / 2;
        }
        var step = TickStep(axisSeconds);
        var ticks = Enumerable.Range(0, (int)(axisSeconds / step) + 1).Select(number => number * step);
        return new XElement(
            Svg + "svg",
            new XAttribute("width", Width),
            new XAttribute("height", y),
            new XAttribute("viewBox", $"0 0 {Width} {y}"),
            new XAttribute("font-family", "sans-serif"),
            new XAttribute("font-size", 11),
            Rectangle(0, 0, Width, y, "white"),
            Text(10, 20, $"{title}: {timeline.Seconds:0.0} s", new XAttribute("font-size", 15)),
            Text(10, 38, "Blue: phases of cpctl. Orange: processes, with the processor time that each used."),
            ticks.Select(tick => Rectangle(X(tick), Top - 4, 1, y - Top, "#ddd")),
            ticks.Select(tick => Text(X(tick), Top - 9, $"{tick} s", new XAttribute("text-anchor", "middle"))),
            lines
        ).ToString();

        double X(double seconds) => Left + (seconds / axisSeconds * Span);
    }

    internal static int TickStep(double seconds) =>
        new[] { 1, 2, 5, 10, 20, 30, 60, 120 }.FirstOrDefault(step => seconds / step <= MostTicks, 300);

    private static XElement[] Draw(Bar bar, double left, double right, int y) =>
        [
            Text(Left - 8, y + 12, bar.Name, new XAttribute("text-anchor", "end")),
            Rectangle(left, y + 2, Math.Max(1, right - left), Line - 4, bar.CpuSeconds is null ? "#3b73b9" : "#e69f45"),
            Text(right + 6, y + 12, bar.CpuSeconds is { } cpu ? $"from {bar.From:0.0} s, CPU {cpu:0.0} s" : $"{bar.To - bar.From:0.00} s"),
        ];

    private static XElement Text(double x, double y, string text, params XAttribute[] style) =>
        new(Svg + "text", At("x", x), At("y", y), style, text);

    private static XElement Rectangle(double x, double y, double width, double height, string colour) =>
        new(Svg + "rect", At("x", x), At("y", y), At("width", width), At("height", height), new XAttribute("fill", colour));

    private static XAttribute At(string name, double value) => new(name, Math.Round(value, 1));
}
