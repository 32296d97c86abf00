using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using AgentNet.Agents;
using AgentNet.Durable.Values;

namespace AgentNet.Tests.History;

/// <summary>What a step's result loses on its way through JSON.</summary>
public sealed class ValueComparerTests
{
    private static readonly Card Visa = new(80, "4242");

    [Fact]
    public void A_derived_type_is_found_at_any_depth()
    {
        const string Loss = " has the type Card, and comes back as Payment.";

        LossOf(new Box<Payment>(Visa)).ShouldBe("$.Value" + Loss);
        LossOf(new List<Payment> { new(1), Visa }).ShouldBe("$[]" + Loss);
        LossOf(new Dictionary<string, Payment[]> { ["secret"] = [Visa] }).ShouldBe("$[][]" + Loss);
        LossOf<(int, Payment)>((1, Visa)).ShouldBe("$.Item2" + Loss);
        LossOf(KeyValuePair.Create<string, Payment>("a", Visa)).ShouldBe("$.value" + Loss);
        LossOf<IReadOnlyList<Box<Payment>>>([new(Visa)]).ShouldBe("$[].Value" + Loss);
        LossOf(ImmutableArray.Create<Payment>(Visa)).ShouldBe("$[]" + Loss);
        LossOf(new { Inner = new Box<Payment>(Visa) }).ShouldBe("$.Inner.Value" + Loss);
    }

    [Fact]
    public void A_value_that_is_declared_as_object_comes_back_as_JSON()
    {
        LossOf<object>("text").ShouldBe("$ has the type String, and comes back as JsonElement.");
        LossOf(new Box<object>(17)).ShouldBe("$.Value has the type Int32, and comes back as JsonElement.");
        LossOf(new Dictionary<string, object> { ["a"] = new List<int>() }).ShouldBe("$[] has the type List, and comes back as JsonElement.");
    }

    [Fact]
    public void Fields_that_JSON_does_not_write_are_found()
    {
        LossOf(new Box<ReplayTests.Receipt>(new() { Total = 80 })).ShouldBe("$.Value.Total is not stored.");
        LossOf(new Box<Claim>(new Claim().Approve())).ShouldBe("$.Value._isApproved is not stored.");
        LossOf(new Page { Total = 7 }).ShouldBe("$.Total is not stored.");
        LossOf<IList<int>>(new Page { Total = 7 }).ShouldBe("$ has the type Page, and comes back as List.");
    }

    [Fact]
    public void Collections_that_behave_differently_are_found()
    {
        LossOf(new Box<Stack<int>>(new([1, 2]))).ShouldNotBeNull();
        LossOf(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase)).ShouldBe("$ comes back without its comparer.");
        LossOf<IEnumerable<string>>(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" }).ShouldBe("$ comes back without its comparer.");
        LossOf(new SortedSet<int>(Comparer<int>.Create((one, other) => other - one)) { 1 }).ShouldBe("$ comes back without its comparer.");
        LossOf(new HashSet<int>(EqualityComparer<int>.Create((_, _) => true, _ => 0))).ShouldBe("$ comes back without its comparer.");
        LossOf(ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase)).ShouldBe("$ comes back without its comparer.");
    }

    [Fact]
    public void A_query_is_reported_and_not_run_again()
    {
        var runs = 0;

        LossOf(Enumerable.Range(0, 3).Select(_ => ++runs)).ShouldStartWith("$ is a query");
        LossOf<IEnumerable<int>>(new Pages(() => ++runs)).ShouldStartWith("$ is a query");

        runs.ShouldBe(4);
    }

    [Fact]
    public void Values_that_come_back_whole_have_no_difference()
    {
        LossOf(new Box<Shape>(new Circle(2))).ShouldBeNull();
        LossOf<IReadOnlyList<Card>>([Visa, Visa]).ShouldBeNull();
        LossOf<IEnumerable<int>>(new[] { 1, 2 }).ShouldBeNull();
        LossOf<IEnumerable<int>>([]).ShouldBeNull();
        LossOf<IReadOnlyDictionary<string, Card>>(new ConcurrentDictionary<string, Card>("abcdefgh".ToDictionary(key => $"{key}", _ => Visa))).ShouldBeNull();
        LossOf(new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 }).ShouldBeNull();
        LossOf((new SortedSet<string> { "b", "a" }, new HashSet<DayOfWeek> { DayOfWeek.Monday }, new Queue<int?>([1, null]))).ShouldBeNull();
        LossOf((DateTimeOffset.Now, DateTime.UtcNow, TimeSpan.FromDays(2), Guid.NewGuid(), 1.50m, 0.1, new Uri("https://shop.example"), IPAddress.Loopback))
            .ShouldBeNull();
        LossOf(new { Json = JsonElement.Parse("[1]"), Node = (JsonNode)new JsonObject { ["a"] = 1 }, Text = (JsonNode)"a", Bytes = "ab"u8.ToArray() })
            .ShouldBeNull();
        LossOf(new Box<object?>(null)).ShouldBeNull();
        LossOf(new Claim { Cache = "ignored", Children = [new(), new()] }).ShouldBeNull();
    }

    private static string? LossOf<T>(T value)
    {
        var (unreadable, difference) = ResultJson.Compare(value, JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options), typeof(T));
        return unreadable ?? difference;
    }

    internal record Payment(int Amount);

    internal sealed record Card(int Amount, string Number) : Payment(Amount);

    internal sealed record Box<T>(T Value);

    [JsonDerivedType(typeof(Circle), "circle")]
    private abstract record Shape;

    private sealed record Circle(int Radius) : Shape;

    private sealed class Page : List<int>
    {
        public int Total { get; init; }
    }

    private sealed class Pages(Func<int> load) : IEnumerable<int>
    {
        public IEnumerator<int> GetEnumerator()
        {
            yield return load();
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    /// <summary>An entity with private state, a lock, an event, and children that know their parent.</summary>
    private sealed class Claim
    {
        private readonly Lock _lock = new();
        private ImmutableArray<int> _neverCreated;
        private bool _isApproved;
        private Claim? _parent;

        public Claim() => Changed += () => _parent?.Approve();

        public event Action Changed;

        [JsonIgnore]
        public string? Cache { get; init; }

        public List<Claim> Children
        {
            get;
            init => (field = value).ForEach(child => child._parent = this);
        } = [];

        public Claim Approve()
        {
            lock (_lock) _isApproved = !_isApproved;
            if (!_neverCreated.IsDefault) _neverCreated = [];
            Changed();
            return this;
        }
    }
}
