using AgentNet.Agents;
using AgentNet.Common.Settings;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests;

public sealed class SettingsInputTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("""{"dryRun":false,"version":"1.10","zip":"10115"}""")]
    [InlineData("""{"a":"False","b":"true","c":"null","d":"","e":"größe","f":1.10,"g":null,"h":"[draft]"}""")]
    [InlineData("""{"a":[],"b":{},"c":["1",2,{"z":true,"a":"007"}],"d":{"0":"first"}}""")]
    public void The_input_in_a_JSON_file_stays_as_it_is_written(string input)
    {
        var options = Read(input);

        SettingsInput.ToJson(options.Schedules["s"].Input).ToJsonString(AgentJson.Options).ShouldBe(input);
        SettingsInput.ToJson(options.Triggers["t"].Input).ToJsonString(AgentJson.Options).ShouldBe(input);
    }

    [Fact]
    public void A_text_with_a_list_or_with_quotes_is_read_as_in_earlier_releases() =>
        SettingsInput.ToJson(Read("""{"tags":"[1,2]","zip":"\"10115\""}""").Schedules["s"].Input).ToJsonString().ShouldBe("""{"tags":[1,2],"zip":"10115"}""");

    [Fact]
    public void Other_sources_override_single_values()
    {
        var options = Read("""{"address":{"floor":"1","zip":"10115"},"year":"2026"}""", ("address:floor", "2"), ("tags:0", "red"), ("year", "2027"));

        SettingsInput.ToJson(options.Schedules["s"].Input).ToJsonString().ShouldBe("""{"address":{"floor":2,"zip":"10115"},"tags":["red"],"year":2027}""");
    }

    [Theory]
    [InlineData("1.10", "\"string\"", "\"1.10\"")]
    [InlineData("True", """["string","null"]""", "\"True\"")]
    [InlineData("10115", "\"integer\"", "10115")]
    [InlineData("10115", """["string","integer"]""", "10115")]
    [InlineData("\"false\"", "\"boolean\"", "false")]
    [InlineData("\"2026\"", "\"integer\"", "2026")]
    [InlineData("\"2026\"", "\"boolean\"", "\"2026\"")]
    [InlineData("null", "\"string\"", "null")]
    public async Task The_schema_decides_how_a_value_is_meant(string text, string type, string expected)
    {
        var input = await SettingsInput.FitAsync(new() { ["a"] = text }, () => Task.FromResult($$"""{"properties":{"a":{"type":{{type}} } } }"""));

        input.ToJsonString().ShouldBe($$"""{"a":{{expected}}}""");
    }

    private AgentNetOptions Read(string input, params (string Field, string Value)[] later)
    {
        File.WriteAllText(_file, $$"""
            {
              // Files of settings may have comments, and colons in names.
              "agentnet": { "Schedules": { "s": { "Input": {{input}}, } } },
              "AgentNet:Triggers:t": { "input": {{input}} }
            }
            """);
        var overrides = later.Select(one => KeyValuePair.Create($"AgentNet:Schedules:s:Input:{one.Field}", (string?)one.Value));
        return AgentNetOptions.Read(new ConfigurationBuilder().AddJsonFile(_file).AddInMemoryCollection(overrides).Build());
    }
}
