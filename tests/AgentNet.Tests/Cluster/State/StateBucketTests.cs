using AgentNet.Messages;
using AgentNet.State;
using CsCheck;
using Google.Protobuf;

namespace AgentNet.Tests.State;

public sealed class StateBucketTests
{
    private static readonly DateTimeOffset Noon = DateTimeOffset.Parse("2026-01-01T12:00:00Z");

    private enum Happens
    {
        Sets,
        Counts,
        AddsElement,
        RemovesElement,
        Deletes,
        HearsGossip,
        HearsOldGossip,
        Dies,
    }

    [Fact]
    public void A_write_replaces_what_its_writer_has_seen()
    {
        var first = Set(StateBucket.Empty, "node-1", "red", Noon);
        var second = Set(first, "node-2", "green", Noon.AddHours(-1));   // its clock is behind

        Values(first.Merge(second)).ShouldBe(["green"]);
        second.Merge(first).ShouldBe(second);
    }

    [Fact]
    public void What_is_written_at_the_same_time_stays_until_a_writer_has_seen_both()
    {
        var one = Set(StateBucket.Empty, "node-1", "red", Noon);
        var other = Set(StateBucket.Empty, "node-2", "green", Noon.AddSeconds(1));

        var both = one.Merge(other);
        Values(both).ShouldBe(["green", "red"]);
        Entry(both)!.Get<string>().ShouldBe("green");
        Entry(both)!.Get<string>(merge: (newer, older) => $"{newer} and {older}").ShouldBe("green and red");

        Values(one.Merge(Set(both, "node-3", "blue", Noon.AddSeconds(2))).Merge(other)).ShouldBe(["blue"]);
    }

    [Fact]
    public void An_element_that_one_removes_while_another_adds_it_stays()
    {
        var bucket = Put(StateBucket.Empty, "node-1", "\"apple\"", ByteString.Empty);

        var removed = Put(bucket, "node-1", "\"apple\"", value: null);
        Entry(removed).ShouldBeNull();
        Entry(removed.Merge(Put(bucket, "node-2", "\"apple\"", ByteString.Empty)))!.GetElements<string>().ShouldBe(["apple"]);
    }

    [Fact]
    public void A_deleted_key_can_be_written_again_and_is_forgotten_after_a_while()
    {
        var old = Set(StateBucket.Empty, "node-1", "red", Noon);
        var deleted = old.Without("key", "node-2", Noon);

        Entry(deleted.Merge(old)).ShouldBeNull();
        Values(Set(deleted, "node-1", "green", Noon).Merge(old)).ShouldBe(["green"]);

        var later = deleted.With("other", StateKind.Value, "", Json("blue"), "node-1", Noon.AddHours(1), isDurable: false);
        deleted.Merge(later).Entries.Count.ShouldBe(1);
        later.Merge(deleted).ShouldBe(deleted.Merge(later));
    }

    [Fact]
    public void Clocks_do_not_grow_with_every_restart()
    {
        var bucket = StateBucket.Empty;
        for (var restart = 0; restart < 1000; restart++) bucket = bucket.Merge(Set(bucket, $"node-{restart}", "red", Noon.AddMinutes(restart)));

        bucket.Entries.Values.Single().Versions.Single().Replaced.Count.ShouldBeLessThan(20);
    }

    [Fact]
    public void Counters_do_not_grow_either_though_every_node_sums_up_alone()
    {
        var (one, other) = (StateBucket.Empty, StateBucket.Empty);
        for (var hour = 0; hour < 200; hour++)
        {
            // Each goes on without the other's last increment.
            var (last, now) = (one, Noon.AddHours(hour));
            one = other.Merge(one.WithCount("key", 1, $"node-{hour}", now, isDurable: false));
            other = last.Merge(other.WithCount("key", 10, $"other-{hour}", now, isDurable: false));
        }

        Entry(one.Merge(other))!.Count.ShouldBe(2_200);
        one.Entries.Values.Single().Versions.Count.ShouldBeLessThan(100);
    }

    /// <summary>
    /// Nodes write, hear of each other late, twice or never, and die. Whoever has heard everything in the end has the same
    /// bytes, whatever the order, and every increment counts once.
    /// </summary>
    [Fact]
    public void The_order_of_merging_makes_no_difference() =>
        Gen.Select(Gen.Enum<Happens>(), Gen.Int[0, 2], Gen.Int[0, 1000]).Array[0, 40].Select(Gen.Int).FixedInGate().Sample((history, seed) =>
        {
            var random = new Random(seed);
            var nodes = new[] { "node-1", "node-2", "node-3" };
            var buckets = new[] { StateBucket.Empty, StateBucket.Empty, StateBucket.Empty };
            var gossip = new List<StateBucket>();
            var count = 0;
            foreach (var (happens, at, number) in history)
            {
                var (bucket, node, now) = (buckets[at], nodes[at], Noon.AddMilliseconds(number));
                switch (happens)
                {
                    case Happens.Sets: Write(Set(bucket, node, $"{number}", now)); break;
                    case Happens.Counts: Write(bucket.WithCount("count", number, node, now, isDurable: false)); count += number; break;
                    case Happens.AddsElement: Write(Put(bucket, node, $"{number % 3}", ByteString.Empty)); break;
                    case Happens.RemovesElement: Write(Put(bucket, node, $"{number % 3}", value: null)); break;
                    case Happens.Deletes: Write(bucket.Without("key", node, now)); break;
                    case Happens.HearsGossip when gossip.Count > 0: buckets[at] = bucket.Merge(gossip[^1]); gossip.Add(buckets[at]); break;
                    case Happens.HearsOldGossip when gossip.Count > 0: buckets[at] = bucket.MergeDelta(gossip[number % gossip.Count]); break;
                    case Happens.Dies: (nodes[at], buckets[at]) = ($"node-{at}-{number}-{gossip.Count}", StateBucket.Empty); break;
                }

                void Write(StateBucket written)
                {
                    gossip.AddRange([written, written.Delta ?? written]);
                    buckets[at] = written.ResetDelta();
                }
            }

            var all = MergeAll([.. gossip]);
            MergeAll([.. gossip]).ToMessage().ToByteString().ShouldBe(all.ToMessage().ToByteString());
            (StateEntry.Of("count", all.Find("count"))?.Count ?? 0).ShouldBe(count);

            // Two at a time, in any order.
            StateBucket MergeAll(List<StateBucket> rest)
            {
                for (rest.Add(StateBucket.Empty); rest.Count > 1; rest.RemoveAt(rest.Count - 1))
                {
                    random.Shuffle(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(rest));
                    rest[0] = rest[0].Merge(rest[^1]);
                }

                return rest[0];
            }
        }, iter: 1_000);

    private static StateBucket Set(StateBucket bucket, string node, string value, DateTimeOffset now) =>
        bucket.With("key", StateKind.Value, "", Json(value), node, now, isDurable: false);

    private static StateBucket Put(StateBucket bucket, string node, string element, ByteString? value) =>
        bucket.With("key", StateKind.Set, element, value, node, Noon, isDurable: false);

    private static ByteString Json(string value) => ByteString.CopyFromUtf8($"\"{value}\"");

    private static StateEntry? Entry(StateBucket bucket) => StateEntry.Of("key", bucket.Find("key"));

    private static List<string> Values(StateBucket bucket) => [.. Entry(bucket)!.GetVersions().Select(version => version.Value.ToStringUtf8().Trim('"'))];
}
