using System.Collections.Immutable;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using AgentNet.Agents;
using AgentNet.Common;

namespace AgentNet.Tests.Schemas;

/// <summary>What is written for a type fits its schema and is read again without loss, whatever the type is part of.</summary>
public sealed class TypeSchemaTests
{
    private enum Color
    {
        Red,
        DarkBlue,
    }

    [Flags]
    private enum Days
    {
        Monday = 1,
        Tuesday = 2,
    }

    [Fact]
    public void Values_fit_the_schema_of_their_type_and_come_back_whole()
    {
        var lost = new List<string>();
        Everywhere("Größe \0 😀");
        Everywhere(true);
        Everywhere('ü');
        Everywhere(byte.MaxValue);
        Everywhere(sbyte.MinValue);
        Everywhere(short.MinValue);
        Everywhere(ushort.MaxValue);
        Everywhere(int.MinValue);
        Everywhere(uint.MaxValue);
        Everywhere(long.MinValue);
        Everywhere(ulong.MaxValue);
        Everywhere(Int128.MaxValue);
        Everywhere(BigInteger.Pow(10, 50));
        Everywhere(1.5f);
        Everywhere(1e300);
        Everywhere(1.10m);
        Everywhere(Color.DarkBlue);
        Everywhere(Days.Monday | Days.Tuesday);
        Everywhere(default(Days));
        Everywhere(new DateTime(2026, 2, 28, 13, 5, 0, DateTimeKind.Utc));
        Everywhere(new DateTime(2026, 2, 28, 13, 5, 0, DateTimeKind.Unspecified));
        Everywhere(new DateTimeOffset(2026, 2, 28, 13, 5, 0, TimeSpan.FromHours(5.5)));
        Everywhere(new DateOnly(2024, 2, 29));
        Everywhere(new TimeOnly(13, 5, 7, 250));
        Everywhere(TimeSpan.FromDays(-1.5));
        Everywhere(TimeSpan.MaxValue);
        Everywhere(TimeSpan.MinValue);
        Everywhere(Guid.Parse("c8ce8eef-a98f-43d3-be4c-0bddc81779a9"));
        Everywhere(new Uri("https://example.com/Größe und Maß"));
        Everywhere(new Uri("/relative", UriKind.Relative));
        Everywhere(new Version(1, 2, 3));
        Everywhere(IPAddress.IPv6Loopback);
        Everywhere(new IPEndPoint(IPAddress.Loopback, 80));
        Everywhere((1, "a"));
        Everywhere(new Vector3(1, 2, 3));
        Everywhere(KeyValuePair.Create("a", 1));
        Everywhere(new byte[] { 1, 2, 3 });
        Everywhere(JsonElement.Parse("""{"any":[1,null]}"""));
        Everywhere(new JsonObject { ["a"] = 1 });
        Everywhere(new HashSet<int> { 1 });
        Everywhere(ImmutableArray.Create("a"));
        Everywhere<Shape>(new Circle(1));
        Everywhere<Pet>(new Dog { Name = "Rex", Bones = 3 });
        Everywhere(new Query("x"));
        Everywhere(new Tree("root", [new Tree("leaf", [], null)], null));
        Everywhere(new Gaps(["a", null], new() { ["a"] = null }, [[null]], null));
        Everywhere(new Renamed("a") { Id = 1 });
        Everywhere(new Open { Known = 1, More = new() { ["other"] = JsonElement.Parse("2") } });
        Everywhere(new NumberAsText { Value = 5 });
        lost.ShouldBeEmpty();

        // Alone, among others, as a member, and as a key where it can be one.
        void Everywhere<T>(T value)
            where T : notnull
        {
            Check(value);
            Check(new List<T> { value });
            Check(new Dictionary<string, T> { ["a b"] = value });
            Check(new Member<T>(value));
            Check(new Optional<T> { Value = value });
            if (value is not (JsonElement or ImmutableArray<string>)) Check(new Optional<T>());
            if (JsonSerializer.SerializeToElement(value, AgentJson.Options).ValueKind is JsonValueKind.String or JsonValueKind.Number && value is not (byte[] or IPEndPoint)) Check(new Dictionary<T, int> { [value] = 1 });
        }

        void Check<T>(T value)
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options);
            var problem = PayloadSchema.Of(typeof(T)).FindViolation(json);
            var again = problem is null ? JsonSerializer.SerializeToUtf8Bytes(AgentJson.Read(json, typeof(T)), typeof(T), AgentJson.Options) : json;
            if (problem is not null || !again.SequenceEqual(json)) lost.Add($"{typeof(T)} {Encoding.UTF8.GetString(json)}: {problem ?? Encoding.UTF8.GetString(again)}");
        }
    }

    [Theory]
    [InlineData(typeof(int), "5.0", "5")]
    [InlineData(typeof(long), "1e2", "100")]
    [InlineData(typeof(int[]), "[1.0, 2, 1.5e1]", "[1,2,15]")]
    [InlineData(typeof(TimeSpan), "\"24:00:00\"", "\"1.00:00:00\"")]
    [InlineData(typeof(TimeSpan), "\"1h30m\"", "\"01:30:00\"")]
    [InlineData(typeof(DateTime), "\"2026-02-28\"", "\"2026-02-28T00:00:00\"")]
    [InlineData(typeof(DateTime), "\"2026-02-28 13:05:07\"", "\"2026-02-28T13:05:07\"")]
    [InlineData(typeof(DateTimeOffset), "\"2026-02-28 13:05:07Z\"", "\"2026-02-28T13:05:07+00:00\"")]
    [InlineData(typeof(TimeOnly), "\"13:05\"", "\"13:05:00\"")]
    [InlineData(typeof(Shape), """{"radius":1,"$type":"circle"}""", """{"$type":"circle","radius":1}""")]
    public void What_other_languages_write_is_read_as_it_is_meant(Type type, string json, string expected)
    {
        PayloadSchema.Of(type).FindViolation(Encoding.UTF8.GetBytes(json)).ShouldBeNull();
        JsonSerializer.Serialize(AgentJson.Read(Encoding.UTF8.GetBytes(json), type), type, AgentJson.Options).ShouldBe(expected);
    }

    [Theory]
    [InlineData(typeof(int), "3000000000")]
    [InlineData(typeof(byte), "256")]
    [InlineData(typeof(int), "5.5")]
    [InlineData(typeof(byte[]), "\"not base64\"")]
    [InlineData(typeof(DateTime), "\"2026-02-30\"")]
    [InlineData(typeof(DateTimeOffset), "\"2026-02-28T13:05:07\"")]
    [InlineData(typeof(TimeSpan), "\"30\"")]
    [InlineData(typeof(TimeSpan), "\"00:99:00\"")]
    [InlineData(typeof((int, string)), "{}")]
    public void What_cannot_be_read_does_not_fit(Type type, string json) =>
        PayloadSchema.Of(type).FindViolation(Encoding.UTF8.GetBytes(json)).ShouldNotBeNull();

    private sealed record Member<T>(T Value);

    private sealed class Optional<T>
    {
        public T? Value { get; init; }
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    [JsonDerivedType(typeof(Square), "square")]
    private abstract record Shape;

    private sealed record Circle(double Radius) : Shape;

    private sealed record Square(double Side) : Shape;

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Dog), "dog")]
    private class Pet
    {
        public required string Name { get; init; }
    }

    private sealed class Dog : Pet
    {
        public int Bones { get; set; }
    }

    private sealed record Query(
        string Text, DateTime Since = default, Guid Owner = default, TimeSpan Within = default, Color Color = Color.Red, int Top = 5, int? Skip = null, decimal Price = 1.5m);

    private sealed record Tree(string Name, List<Tree> Children, Tree? Neighbour);

    private sealed record Gaps(List<string?> Texts, Dictionary<string, string?> Names, string?[][] Table, Color? Color);

    private sealed record Renamed([property: JsonPropertyName("the name")] string Name)
    {
        [JsonPropertyName("$id/~")]
        public int Id { get; init; }

        public int Computed => Id * 2;
    }

    private sealed class Open
    {
        public int Known { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement> More { get; set; } = [];
    }

    private sealed class NumberAsText
    {
        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public int Value { get; set; }
    }
}
