namespace AgentNet.Gateway.Tests.Agents;

[Collection(nameof(GatewayNode))]
public sealed class CapabilityTests(GatewayNode node)
{
    [Fact]
    public async Task Without_an_embedding_model_capabilities_are_found_by_words_and_the_answer_says_so()
    {
        var page = await node.GetAsync("/v1/capabilities?search=which agent greets people?&pageSize=1");

        var found = page["capabilities"]!.AsArray().ShouldHaveSingleItem()!;
        found["name"]!.ToString().ShouldBe("greet");
        found["agents"]![0]!.ToString().ShouldBe("tester");
        found["why"]!.ToString().ShouldStartWith("it speaks of greet");
        page["isByMeaning"]!.GetValue<bool>().ShouldBeFalse();
    }

    [Fact]
    public async Task Without_a_search_capabilities_are_listed_by_name_page_by_page()
    {
        var first = await node.GetAsync("/v1/capabilities?pageSize=2");
        var second = await node.GetAsync($"/v1/capabilities?pageSize=1&pageToken={first["nextPageToken"]}");

        var names = first["capabilities"]!.AsArray().Concat(second["capabilities"]!.AsArray()).Select(capability => capability!["name"]!.ToString()).ToList();
        names.Count.ShouldBe(3);
        names.ShouldBe(names.Order(StringComparer.Ordinal));
    }
}
