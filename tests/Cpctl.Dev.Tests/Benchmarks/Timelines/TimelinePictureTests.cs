using System.Xml.Linq;
using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Tests.Benchmarks.Timelines;

[Trait("Category", "Unit")]
public sealed class TimelinePictureTests
{
    [Theory]
    [InlineData(0.5, 1)]
    [InlineData(12, 1)]
    [InlineData(21.6, 2)]
    [InlineData(53, 5)]
    [InlineData(400, 60)]
    [InlineData(3000, 300)]
    public void TickStep_AnyLength_LeavesRoomForLabels(double seconds, int step) => Assert.Equal(step, TimelinePicture.TickStep(seconds));

    [Fact]
    public void Draw_Bars_LieOnTheSharedAxisEachOnItsLine()
    {
        var timeline = new Timeline(
            10,
            [new("cp1", "a <phase>", 0, 10), new("cp2", "etcd", 5, 10, 1.5), new("cp2", "done", 10, 10)],
            new Dictionary<string, double>()
        );

        var picture = XElement.Parse(TimelinePicture.Draw("one & two", timeline, axisSeconds: 20));

        var bars = picture.Elements().Where(one => one.Name.LocalName == "rect").TakeLast(3).ToArray();
        Assert.Equal([(200, 310), (355, 155), (510, 1)], bars.Select(bar => ((int)bar.Attribute("x")!, (int)bar.Attribute("width")!)));
        Assert.Distinct(bars.Select(bar => (int)bar.Attribute("y")!));
        Assert.Superset(
            new HashSet<string> { "one & two: 10.0 s", "a <phase>", "cp2", "from 5.0 s, CPU 1.5 s" },
            picture.Elements().Select(one => one.Value).ToHashSet()
        );
    }
}
