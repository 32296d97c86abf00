using AgentNet.People;

namespace AgentNet.Testing.Tests;

public sealed class PeopleTests
{
    [Fact]
    public async Task A_test_acts_as_a_customer_and_as_the_staff()
    {
        using var customer = CurrentPerson.Use("alice");
        await using var network = await TestNetwork.StartAsync(AddDesk);

        var task = await network.SubmitAsync<string>("refund");
        (await network.AnswerAsync("yes")).Addressee.ShouldBe(Addressee.Person);
        await Should.ThrowAsync<TestNetworkException>(() => network.AnswerAsync("yes"));
        using (CurrentPerson.Use("sam", "staff")) (await network.AnswerAsync("no")).Person.ShouldBe("alice");

        (await task.ResultAsync()).ShouldBe("alice True False");
    }

    [Fact]
    public async Task An_exported_task_is_replayed_for_its_person()
    {
        using var folder = new TemporaryFolder();
        using var customer = CurrentPerson.Use("alice");
        await using var network = await TestNetwork.StartAsync(AddDesk);
        var task = await network.SubmitAsync<string>("refund");
        await network.AnswerAsync("yes");

        await File.WriteAllTextAsync(Path.Combine(folder.Path, "refund.json"), await task.ExportAsync());

        (await TestNetwork.ReplayAsync(AddDesk, folder.Path)).ShouldBe(1);
    }

    private static void AddDesk(AgentNetBuilder net) => net.AddAgent("desk", "refund", async (TaskContext context) =>
    {
        var isSure = await context.ApproveAsync(Addressee.Person, "Refund?");
        await context.DelayAsync(Networks.Day);
        return $"{context.Person} {isSure} {await context.ApproveAsync(Addressee.Role("staff"), "Refund?")}";
    });
}
