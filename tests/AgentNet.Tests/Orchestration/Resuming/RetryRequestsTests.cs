using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Orchestration.Resuming;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Retries;

public sealed class RetryRequestsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_000_000);

    [Fact]
    public void Retries_are_numbered_and_name_all_tasks_before_them()
    {
        var first = Retry(new TaskRequest { Id = "order", BatchId = "orders", Labels = { "shop=1" } });
        first.RetryFrom = "charge";
        var second = Retry(first);

        second.ShouldBe(new TaskRequest { Id = "order.retry-2", Labels = { "shop=1" }, RetryOf = { "order.retry-1", "order" } });
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It has a tenant of its own.")]
    public void A_long_id_is_shortened_in_the_same_way_for_its_tenant_and_an_operator()
    {
        var id = new string('x', 148);
        var forOperator = RetryRequests.IdOf(new TaskRequest { Id = $"acme~{id}" });
        using var tenant = Tenant.Use("acme");

        $"acme~{RetryRequests.IdOf(new TaskRequest { Id = id })}".ShouldBe(forOperator);
        TaskRequestRules.IsValidId(RetryRequests.IdOf(new TaskRequest { Id = new string('x', TaskRequestRules.MaxIdLength) })).ShouldBeTrue();
    }

    [Fact]
    public void Times_that_have_passed_are_dropped()
    {
        var late = Retry(new TaskRequest { Id = "late", StartAt = 1, Deadline = 2 });
        var early = Retry(new TaskRequest { Id = "early", StartAt = 2_000_000, Deadline = 3_000_000 });

        (late.StartAt, late.Deadline).ShouldBe((0, 0));
        (early.StartAt, early.Deadline).ShouldBe((2_000_000, 3_000_000));
    }

    [Fact]
    public void The_budget_is_what_is_left_and_never_becomes_unlimited()
    {
        var failed = new TaskInfo
        {
            Request = new TaskRequest { Budget = new Budget { Tokens = 100, Time = 1000, Depth = 2 } },
            BudgetExtensions = 1,
            Usage = new Usage { InputTokens = 150, Cost = 3 },
            EndedAt = 900,
            WaitedForPerson = 400,
        };
        RetryRequests.GetBudgetLeft(failed).ShouldBe(new Budget { Tokens = 50, Time = 1500, Depth = 2 });

        failed.Usage.OutputTokens = 50;
        Should.Throw<AgentNetException>(() => RetryRequests.GetBudgetLeft(failed)).Code.ShouldBe("budget-exceeded");
    }

    [Theory]
    [InlineData("")]
    [InlineData("acme~")]
    public void References_follow_a_dependency_to_its_retry(string tenant)
    {
        var request = new TaskRequest
        {
            Dependencies = { $"{tenant}a", $"{tenant}ab" },
            UsesResults = true,
            Input = Payload.FromObject(new object[] { new ResultOf("a/items/0"), new ResultOf("ab"), "a" }),
        };

        RetryRequests.ReplaceDependency(request, $"{tenant}a", $"{tenant}a.retry-1");

        request.Dependencies.ShouldBe([$"{tenant}ab", $"{tenant}a.retry-1"]);
        request.Input.Inline.ToStringUtf8().ShouldBe("""[{"$from":"a.retry-1/items/0"},{"$from":"ab"},"a"]""");
    }

    private static TaskRequest Retry(TaskRequest failed) => RetryRequests.Create(new TaskInfo { Request = failed }, failed.Input, Now);
}
