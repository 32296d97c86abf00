using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.People;
using AgentNet.Dashboard.Tasks;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Registry;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Bunit;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

public sealed class PeoplePageTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    private TaskClient Tasks => node.Services.GetRequiredService<TaskClient>();

    [Theory]
    [InlineData("", "north")]
    [InlineData("acme", "south")]
    public async Task A_person_has_only_what_is_theirs_in_their_tenant(string tenant, string own)
    {
        var person = $"https://login.example.com|{Guid.NewGuid()}";
        await TalkAsync("", person, "north");
        await TalkAsync("acme", person, "south");
        await TalkAsync(tenant, $"other-{Guid.NewGuid()}", "east");
        await using var browser = await OpenAsync(new Customer(person, tenant).LinkTo("people"));

        var page = browser.Render<PeoplePage>();

        // The page and its summary read independently, and either may finish first.
        await Wait.UntilAsync(() => page.Markup, markup => markup.Contains("another user in another tenant"));
        await Wait.UntilAsync(() => page.Markup, markup => markup.Contains($"Go {own}?") && markup.Contains($"greeter@{own}") && !markup.Contains("Looking"));
        foreach (var other in ((string[])["north", "south", "east"]).Except([own])) page.Markup.ShouldNotContain(other);
    }

    [Fact]
    public async Task The_list_of_conversations_names_their_people()
    {
        await TalkAsync("acme", "c-17", "listed");
        await using var browser = await OpenAsync("conversations");

        var page = browser.Render<ConversationList>();

        await Wait.UntilAsync(() => page.FindAll("tbody tr").Select(row => row.TextContent).ToList(), rows => rows.Exists(row => row.Contains("@listed")));
        page.FindAll("tbody tr").Single(row => row.TextContent.Contains("greeter@listed")).QuerySelector("a")!.GetAttribute("href")
            .ShouldBe("people?person=c-17&tenant=acme");
    }

    [Theory]
    [InlineData("people?person=a%00b", "no control characters")]
    [InlineData("people?person=a&tenant=no%20name", "is not the name of a tenant")]
    public async Task A_name_that_cannot_exist_is_explained(string address, string reason)
    {
        await using var browser = await OpenAsync(address);

        var page = browser.Render<PeoplePage>();

        await Wait.UntilAsync(() => page.Markup, markup => markup.Contains(reason));
    }

    [Theory]
    [InlineData("full", null, true)]
    [InlineData("full", "greet", true)]
    [InlineData("full", "other", false)]
    [InlineData("read-only", null, false)]
    public async Task Transcripts_need_the_permissions_of_the_API(string role, string? may, bool isAllowed)
    {
        await using var browser = await OpenAsync("conversations", role, may);

        var registry = node.Services.GetRequiredService<AgentRegistry>().View;

        browser.Services.GetRequiredService<Operator>().MayReadTranscript("greeter@ada", registry).ShouldBe(isAllowed);
    }

    [Fact]
    public async Task Sub_tasks_stand_below_their_parent_and_a_sleep_is_no_second_attempt()
    {
        var slept = new Attempt { EndedAt = 1 };
        var failed = new Attempt { EndedAt = 1, Outcome = TaskState.Failed, Problem = new Problem("agent-error", "Broken.") };
        TaskInfo[] tasks = [Of(5, "orphan", "gone"), Of(4, "ship", "order"), Of(3, "other", "", failed), Of(2, "pay", "order"), Of(1, "order", "", slept)];
        await using var browser = await OpenAsync("tasks");

        var table = browser.Render<TaskTable>(parameters => parameters.Add(one => one.Tasks, tasks));

        table.FindAll("tbody td:nth-child(2)").Select(cell => string.Concat(cell.TextContent.Where(letter => !char.IsWhiteSpace(letter))))
            .ShouldBe(["orphansub-task", "other2attempts", "order", "↳pay", "↳ship"]);

        static TaskInfo Of(int number, string name, string parent, params Attempt[] earlier) =>
            new() { Number = number, Request = new TaskRequest { Id = name, Capability = name, ParentId = parent }, Attempts = { earlier, new Attempt() } };
    }

    [Fact]
    public void Hashes_are_abbreviated_except_in_commands() =>
        Format.WithShortIds("Task chat-0123456789abcdef0123456789abcdef: `agentnet retry chat-0123456789abcdef0123456789abcdef`")
            .ShouldBe("Task chat-012345…: `agentnet retry chat-0123456789abcdef0123456789abcdef`");

    private async Task TalkAsync(string tenant, string person, string thread)
    {
        using var scope = tenant == "" ? Tenant.UseAll() : Tenant.Use(tenant);
        await Tasks.RunAsync(new TaskRequest { Capability = "greet", Agent = $"greeter@{thread}", Person = person, Input = Payload.FromObject("Ada") });
        await Tasks.SubmitAsync(
            new TaskRequest { Capability = Question.Capability, Person = person, Input = Payload.FromObject(new Question($"Go {thread}?")) });
    }

    private Task<BunitContext> OpenAsync(string address, string role = "full", string? may = null) => Pages.OpenAsync(node.Services, address, role, may);
}
