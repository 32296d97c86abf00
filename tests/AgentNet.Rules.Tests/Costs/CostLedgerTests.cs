using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Costs;

public sealed class CostLedgerTests
{
    [Fact]
    public void Each_request_counts_once_wherever_coordinators_change_and_reports_are_repeated()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var rig = new CoordinatorRig(eventsPerSnapshot: random.Next(1, 30));
            var (used, lost) = (0, 0);
            foreach (var id in Enumerable.Range(0, 8).Select(number => $"t{number}"))
            {
                rig.Submit(id);
                Repeat(() => rig.Reserve(id, input: 100, output: 900));
                if (random.Next(3) == 0) Repeat(() => rig.Ask(new CancelTasks { TaskId = id }));
                if (random.Next(4) == 0)
                {
                    lost += 1000;
                }
                else
                {
                    Repeat(() => rig.Report(id, 130));
                    used += 130;
                }

                rig.Complete(id);
            }

            rig.Store();
            (rig.UsedTokens, rig.UnconfirmedTokens).ShouldBe((used, lost), $"seed {seed}");

            void Repeat(Action request)
            {
                do
                {
                    request();
                    if (random.Next(3) == 0) rig.Store();
                    if (random.Next(3) == 0) rig.FailOver();
                }
                while (random.Next(2) == 0);
            }
        }
    }

    [Fact]
    public void An_open_task_counts_at_once_and_a_running_request_is_not_unconfirmed()
    {
        var rig = new CoordinatorRig();
        rig.Submit("months");
        foreach (var number in Enumerable.Range(0, 150)) rig.Reserve("months", 10, 90, $"request {number}");
        foreach (var number in Enumerable.Range(0, 149).Append(0)) rig.Report("months", 20, $"request {number}");

        rig.Store();

        (rig.UsedTokens, rig.UnconfirmedTokens).ShouldBe((149 * 20, 0));
        rig.Loop.Tasks.FindOpen("months")!.Info.Usage.Tokens.ShouldBe((149 * 20) + 100);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5, true)]
    public void Only_a_later_request_learns_that_the_name_of_its_step_is_taken(long startedAt, bool isTaken)
    {
        var rig = new CoordinatorRig();
        rig.Submit("resent");
        rig.Reserve("resent", input: 10, output: 90);

        var step = new TaskStep { Name = "model 1", StartedAt = startedAt, Usage = new Usage { InputTokens = 10 } };
        var answer = rig.Ask(new ReserveBudget { Attempt = rig.Started["resent"], Step = step });

        answer.ShouldBeOfType<BudgetReserved>().IsTaken.ShouldBe(isTaken);
    }

    [Fact]
    public void A_report_that_comes_after_its_person_was_forgotten_has_no_id_and_no_labels()
    {
        var rig = new CoordinatorRig();
        rig.Submit("a", "ada", request => request.Labels.Add("topic=health"));
        rig.Reserve("a", 10, 90);
        rig.Ask(new CancelTasks { TaskId = "a" });

        rig.Ask(new ForgetCosts { Person = "ada" }).ShouldBeOfType<CostsForgotten>();
        rig.Report("a", 20);
        rig.Store();

        rig.UsedTokens.ShouldBe(20);
        rig.Stored.ShouldAllBe(change => change.Use.Person != "ada" && change.Use.Labels.Count == 0);
    }

    [Fact]
    public void A_task_without_a_model_leaves_nothing_to_store()
    {
        var rig = new CoordinatorRig();
        rig.Submit("a");
        rig.Ask(new RecordStep { Attempt = rig.Started["a"], Step = new TaskStep { Name = "function", EndedAt = 1 } });
        rig.Complete("a");

        rig.Loop.UnstoredCosts.IsEmpty.ShouldBeTrue();
    }
}
