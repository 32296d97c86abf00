using System.Globalization;
using AgentNet.Tasks.Client;

namespace AgentNet.Tests.Tasks;

public sealed class NewTaskIdTests
{
    [Fact]
    public void Ids_are_UUIDs_of_version_7_in_the_order_of_their_creation()
    {
        var before = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var ids = Enumerable.Range(0, 2000).Select(_ => NewTaskId.Create()).ToList();

        ids.ShouldBe(ids.Order(StringComparer.Ordinal));
        ids.Select(id => Guid.ParseExact(id, "n")).ShouldAllBe(id => id.Version == 7 && id.Variant >> 2 == 0b10);
        long.Parse(ids[0][..12], NumberStyles.HexNumber).ShouldBeInRange(before, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

        // Other nodes create ids at the same time, so only the random part makes them unique.
        ids.Select(id => id[16..]).ShouldBeUnique();
    }
}
