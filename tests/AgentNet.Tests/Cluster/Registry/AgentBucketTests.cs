using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Replication;
using CsCheck;
using Google.Protobuf;

namespace AgentNet.Tests.Registry;

public sealed class AgentBucketTests
{
    private static readonly DateTimeOffset Noon = DateTimeOffset.Parse("2026-01-01T12:00:00Z");

    private enum Happens
    {
        Writes,
        HearsGossip,
        HearsOldGossip,
        Dies,
    }

    [Fact]
    public void An_agent_keeps_the_time_of_its_creation_until_it_is_removed()
    {
        var now = DateTimeOffset.UnixEpoch.AddDays(1);
        var bucket = AgentBucket.Empty.With(new RegisteredAgent { Id = "a-1" }, now).With(new RegisteredAgent { Id = "a-1", Node = "n2" }, now.AddHours(1));
        bucket.Entries["a-1"].CreatedAt.ShouldBe(now.ToUnixTimeMilliseconds());

        bucket = bucket.With(new RegisteredAgent { Id = "a-1", Status = AgentStatus.Removed }, now.AddHours(2)).With(new RegisteredAgent { Id = "a-1" }, now.AddHours(3));
        bucket.Entries["a-1"].CreatedAt.ShouldBe(now.AddHours(3).ToUnixTimeMilliseconds());
    }

    [Fact]
    public void A_later_entry_replaces_the_one_that_it_has_seen_although_clocks_disagree()
    {
        var old = Write(AgentBucket.Empty, "node-1", Noon.AddHours(1));
        var next = Write(old, "node-2", Noon);

        old.Merge(next).Entries["greeter-1"].Node.ShouldBe("node-2");
        next.Merge(old).ShouldBe(next);
    }

    [Fact]
    public void The_newer_of_two_concurrent_entries_wins()
    {
        var one = Write(AgentBucket.Empty, "node-1", Noon);
        var other = Write(AgentBucket.Empty, "node-2", Noon.AddSeconds(1));

        one.Merge(other).Entries["greeter-1"].Node.ShouldBe("node-2");
        other.Merge(one).ShouldBe(one.Merge(other));
    }

    [Fact]
    public void Clocks_stay_small_however_often_nodes_start_also_beside_an_earlier_version()
    {
        var (bucket, earlier) = (AgentBucket.Empty, new RegisteredAgent());
        for (var start = 0; start < 300; start++)
        {
            // The replicator merges each write with the value before.
            bucket = bucket.Merge(Write(bucket, $"node-{start}", Noon.AddMinutes(start)));
            earlier = EarlierVersion.Merge(earlier, bucket.Entries["greeter-1"]);
            bucket = bucket.Merge(ToBucket(earlier));
        }

        bucket.Entries["greeter-1"].Clock.Count.ShouldBeLessThanOrEqualTo(8);
        earlier.Clock.Count.ShouldBeLessThanOrEqualTo(8);
        earlier.Node.ShouldBe("node-299");
    }

    /// <summary>Nodes of both versions write and merge in any order, and have the same entry of each agent in the end.</summary>
    [Fact]
    public void An_earlier_version_chooses_the_same_entries() =>
        Gen.Select(Gen.Int[0, 3], Gen.Int[0, 1000], Gen.Bool).Array[1, 30].Select(Gen.Int).FixedInGate().Sample((history, seed) =>
        {
            // The first two nodes run the earlier version.
            var random = new Random(seed);
            RegisteredAgent?[] known = new RegisteredAgent?[4];
            var gossip = new List<RegisteredAgent>();
            foreach (var (at, number, writes) in history)
            {
                var now = Noon.AddMilliseconds(number);
                if (writes) known[at] = at < 2 ? EarlierVersion.Write(known[at], $"node-{at}", now) : Merge(at, Write(ToBucket(known[at]), $"node-{at}", now).Entries["greeter-1"]);
                else if (gossip.Count > 0) known[at] = Merge(at, gossip[random.Next(gossip.Count)]);
                if (known[at] is { } told) gossip.Add(told);
            }

            for (var at = 0; at < 4; at++)
            {
                random.Shuffle(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(gossip));
                foreach (var told in gossip) known[at] = Merge(at, told);
            }

            known.Select(agent => (agent?.Node, agent?.Revision)).Distinct().Count().ShouldBe(1);

            RegisteredAgent Merge(int at, RegisteredAgent told) =>
                known[at] is not { } own ? told : at < 2 ? EarlierVersion.Merge(own, told) : ToBucket(own).Merge(ToBucket(told)).Entries["greeter-1"];
        }, iter: 1_000);

    [Fact]
    public void A_delta_has_only_what_changed_since_the_last_one()
    {
        var bucket = Write(AgentBucket.Empty, "node-1", Noon);
        bucket.ResetDelta().Delta.ShouldBeNull();

        bucket = Write(bucket.ResetDelta(), "node-1", Noon, "greeter-2");
        bucket = Write(bucket, "node-1", Noon, "greeter-3");

        bucket.Delta.Entries.Keys.ShouldBe(["greeter-2", "greeter-3"]);
    }

    [Fact]
    public void An_agent_that_was_removed_is_forgotten_a_day_later()
    {
        var removed = AgentBucket.Empty.With(new RegisteredAgent { Id = "worker-1", Node = "node-1", Status = AgentStatus.Removed }, Noon);
        removed.Merge(Write(removed, "node-1", Noon.AddHours(23))).Entries.Count.ShouldBe(2);

        var later = Write(removed, "node-1", Noon.AddHours(25));

        removed.Merge(later).Entries.Keys.ShouldBe(["greeter-1"]);
        later.Merge(removed).ShouldBe(removed.Merge(later));
    }

    /// <summary>
    /// Nodes write, receive changes late, twice or never, and die. All nodes that have received every change in the end have the same
    /// bytes, in whatever order the changes came: gossip goes on until that is so.
    /// </summary>
    [Fact]
    public void The_order_of_merging_makes_no_difference() =>
        Gen.Select(Gen.Enum<Happens>(), Gen.Int[0, 2], Gen.Int[1, 2], Gen.Int[0, 1000]).Array[0, 40].Select(Gen.Int).FixedInGate().Sample((history, seed) =>
        {
            var random = new Random(seed);
            var nodes = new[] { "node-1", "node-2", "node-3" };
            var buckets = new[] { AgentBucket.Empty, AgentBucket.Empty, AgentBucket.Empty };
            var gossip = new List<AgentBucket>();
            foreach (var (happens, at, agent, number) in history)
            {
                switch (happens)
                {
                    case Happens.Writes:
                        buckets[at] = Write(buckets[at], nodes[at], Noon.AddMilliseconds(number), $"greeter-{agent}");
                        gossip.AddRange([buckets[at], buckets[at].Delta]);
                        buckets[at] = buckets[at].ResetDelta();
                        break;
                    case Happens.HearsGossip when gossip.Count > 0:
                        buckets[at] = buckets[at].Merge(gossip[^1]);
                        gossip.Add(buckets[at]);
                        break;
                    case Happens.HearsOldGossip when gossip.Count > 0:
                        buckets[at] = buckets[at].MergeDelta(gossip[number % gossip.Count]);
                        break;
                    case Happens.Dies:
                        (nodes[at], buckets[at]) = ($"node-{at}-{number}-{gossip.Count}", AgentBucket.Empty);
                        break;
                }
            }

            MergeAll([.. gossip]).ShouldBe(MergeAll([.. gossip]));

            // Merges two at a time, in random order.
            ByteString MergeAll(List<AgentBucket> all)
            {
                for (all.Add(AgentBucket.Empty); all.Count > 1; all.RemoveAt(all.Count - 1))
                {
                    random.Shuffle(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(all));
                    all[0] = all[0].Merge(all[^1]);
                }

                return all[0].ToMessage().ToByteString();
            }
        }, iter: 1_000);

    private static AgentBucket Write(AgentBucket bucket, string node, DateTimeOffset now, string id = "greeter-1") =>
        bucket.With(new RegisteredAgent { Id = id, Name = "greeter", Node = node }, now);

    private static AgentBucket ToBucket(RegisteredAgent? agent) => AgentBucket.FromMessage(new RegisteredAgents { Agents = { agent is null ? [] : [agent] } });

    /// <summary>The rules of version 0.2.0, whose clocks have a place for each node.</summary>
    private static class EarlierVersion
    {
        public static RegisteredAgent Write(RegisteredAgent? last, string node, DateTimeOffset now)
        {
            var written = new RegisteredAgent { Id = "greeter-1", Name = "greeter", Node = node, Revision = Math.Max((last?.Revision ?? 0) + 1, now.ToUnixTimeMilliseconds()) };
            var clock = last?.Clock.Where(version => version.Node.StartsWith("node-", StringComparison.Ordinal)).ToList() ?? [];
            var count = clock.Find(version => version.Node == node)?.Version ?? 0;
            written.Clock.Add(VectorClock.Merge(clock, [new NodeVersion { Node = node, Version = count + 1 }]));
            return last is null ? written : Merge(last, written);
        }

        public static RegisteredAgent Merge(RegisteredAgent ours, RegisteredAgent theirs)
        {
            if (VectorClock.Covers(ours.Clock, theirs.Clock)) return ours;
            if (VectorClock.Covers(theirs.Clock, ours.Clock)) return theirs;

            var isTheirs = (theirs.Revision, string.CompareOrdinal(theirs.Node, ours.Node)).CompareTo((ours.Revision, 0)) > 0;
            var newer = (isTheirs ? theirs : ours).Clone();
            newer.Clock.Clear();
            newer.Clock.Add(VectorClock.Merge(ours.Clock, theirs.Clock));
            return newer;
        }
    }
}
