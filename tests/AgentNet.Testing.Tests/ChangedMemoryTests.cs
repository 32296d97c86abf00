using System.Text.Json;
using System.Text.Json.Serialization;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests;

/// <summary>An update changes the type of a value that an agent has in its memory.</summary>
public sealed class ChangedMemoryTests
{
    [Fact]
    public async Task A_new_optional_field_gets_its_default() => (await ReadAsAsync<WithCountry>()).ShouldBe(new WithCountry("Ada", "London", "UK"));

    [Fact]
    public async Task A_new_required_field_throws() => (await ReadAsAsync<WithStreet>()).ShouldBeOfType<JsonException>().Message.ShouldContain("street");

    [Fact]
    public async Task A_removed_field_throws() => (await ReadAsAsync<NameOnly>()).ShouldBeOfType<JsonException>().Message.ShouldContain("city");

    [Fact]
    public async Task A_removed_field_is_skipped_if_the_type_says_so() => (await ReadAsAsync<Tolerant>()).ShouldBe(new Tolerant("Ada"));

    /// <summary>Stores a <see cref="Customer"/>, and returns it as another type, or else the exception.</summary>
    private static async Task<object?> ReadAsAsync<T>()
    {
        object? outcome = null;
        await using var network = await StartAsync(async context =>
        {
            await context.Memory.SetAsync("customer", new Customer("Ada", "London"));
            try
            {
                outcome = await context.Memory.GetAsync<T>("customer");
            }
            catch (JsonException unfit)
            {
                outcome = unfit;
            }

            return "done";
        });
        await network.RunAsync<string>();
        return outcome;
    }

    private sealed record Customer(string Name, string City);

    private sealed record WithCountry(string Name, string City, string Country = "UK");

    private sealed record WithStreet(string Name, string City, string Street);

    private sealed record NameOnly(string Name);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    private sealed record Tolerant(string Name);
}
