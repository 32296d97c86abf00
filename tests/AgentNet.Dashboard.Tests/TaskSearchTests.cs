using AgentNet.Dashboard.Network;
using AgentNet.Dashboard.Tasks;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

public sealed class TaskSearchTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    private TaskClient Tasks => node.Services.GetRequiredService<TaskClient>();

    [Theory]
    [InlineData("open")]
    [InlineData("ended")]
    public async Task A_prefix_finds_tasks_without_their_sub_tasks_and_stays_in_its_tenant(string kind)
    {
        var (tenant, first) = ($"{kind}-shop", $"{kind}-1");
        foreach (var (id, parent) in ((string, string)[])[(first, ""), ($"{first}.ask", first), ($"{kind}-2", ""), ($"{tenant}~{kind}-3", "")])
            await Tasks.SubmitAsync(
                new TaskRequest { Id = id, ParentId = parent, Capability = "ask-person", Input = Payload.FromObject(new { text = "Go?" }) });
        if (kind == "ended")
        {
            foreach (var id in (string[])[first, $"{kind}-2", $"{tenant}~{kind}-3"]) await Tasks.CancelAsync(new CancelTasks { TaskId = id });
            await Wait.UntilAsync(() => Tasks.GetStatisticsAsync(), statistics => statistics.Unstored == 0);
        }

        (await FindAsync($"{kind}-…")).ShouldBe([$"{kind}-2", first]);
        (await FindAsync($"{first}.a")).ShouldBe([$"{first}.ask"]);
        (await FindAsync($"{tenant}~{kind}")).ShouldBe([$"{tenant}~{kind}-3"]);
        (await FindAsync($"{kind}_")).ShouldBeEmpty();
        using (tenant == "" ? Tenant.UseAll() : Tenant.Use(tenant)) (await FindAsync(kind)).ShouldBe([$"{kind}-3"]);
        using (Tenant.Use("other")) (await FindAsync($"{tenant}~")).ShouldBeEmpty();
    }

    private async Task<IEnumerable<string>> FindAsync(string text) =>
        (await Tasks.FindAsync(new FindTasks(TaskFilter.Create(null, null, text, NetworkView.Empty)) { Limit = 10 })).Select(task => task.Request.Id);
}
