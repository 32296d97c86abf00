namespace AgentNet.Analyzers.Tests;

public sealed class LostScopeTests
{
    [Theory]
    [InlineData("""using var scope = CurrentPerson.Use("42"); «yield return "thinking";» await foreach (var text in Ask()) yield return text;""")]
    [InlineData("""using (CurrentPerson.Suppress()) for (;;) { await Task.Yield(); «yield return "";» }""")]
    [InlineData("""using (AgentNet.Tenants.Tenant.Use("acme")) { «yield return "";» await Task.Yield(); }""")]
    [InlineData("""yield return "thinking"; using var scope = CurrentPerson.Use("42"); await foreach (var text in Ask()) yield return text;""")]
    [InlineData("""using (CurrentPerson.Use("42")) await Task.Yield(); yield return ""; await Task.Yield();""")]
    public Task Only_a_yield_before_more_work_in_the_scope_is_reported(string body) => CheckAsync($"async IAsyncEnumerable<string> Run() {{ {body} }}");

    [Fact]
    public Task A_stream_that_leaves_its_scope_is_reported() =>
        CheckAsync("""IAsyncEnumerable<string> Run() { using (CurrentPerson.Use("42")) «return Ask();» }""");

    private static async Task CheckAsync(string method) =>
        await Code.CheckAsync("AGN008", "", $"{method} IAsyncEnumerable<string> Ask() => null;", otherFile: "global using AgentNet.People;");
}
