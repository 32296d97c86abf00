using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(TeamApplication))]
[NotUnder(Profile.Tight, "Steps and replays need ended tasks.")]
public sealed class TeamStepTests(TeamApplication app)
{
    [Fact]
    public async Task The_steps_of_members_have_their_own_prompts_arguments_and_failures()
    {
        var steps = await RunAsync("both", "stumble find");

        var (ann, bob, function) = (steps["ann/model 1"], steps["bob/model 1"], steps["bob/function 0.0"]);
        (ann.Kind, ann.Prompt!.Instructions, ann.Failures!.Count).ShouldBe(("model", "You are ann.", 1));
        (bob.Member, bob.Failures).ShouldBe(("bob", null));
        (StepText.TitleOf(function), $"{function.Input!.Value.GetProperty("who")}", $"{function.Result}").ShouldBe(("bob/function find", "bob0", "bob0 found"));
    }

    [Fact]
    public async Task The_request_of_a_class_has_its_prompt_and_its_times()
    {
        var step = (await RunAsync("ask-model", "talk -"))["request 1/model 1"];

        StepText.Describe(step, null).Lines.Select(line => line.Label).ShouldBe(["user", "answer"]);
        step.EndedAt.ShouldNotBeNull();
    }

    [Theory]
    [InlineData("both", "find find", 2)]
    [InlineData("handoff", "handoff find", 2)]
    [InlineData("boss", "bob find", 1)]
    public async Task Each_member_is_replayed_with_its_own_model_and_no_function_runs(string team, string plans, int calls)
    {
        await RunAsync(team, plans);
        var effects = app.Effects.Count;

        var task = await ReplayAsync(new ReplayPlan(team));

        (task.Outcome, task.Replay?.Calls.Count).ShouldBe((ReplayOutcome.Same, calls), task.Reason);
        task.Replay!.Text.ShouldContain("bob read bob0 found.");
        app.Effects.Count.ShouldBe(effects);
    }

    [Fact]
    public async Task A_replay_cannot_change_the_prompts_of_a_team()
    {
        await RunAsync("both", "talk talk");

        (await ReplayAsync(new ReplayPlan("both") { Instructions = "Be brief." })).Reason.ShouldEndWith("Leave out Instructions.");
        (await ReplayAsync(new ReplayPlan("both") { UsesCurrentBuild = true })).Reason.ShouldEndWith("Leave out Build.");
    }

    private async Task<Dictionary<string, StepDetails>> RunAsync(string capability, string plans)
    {
        var (tasks, id) = (app.Services.GetRequiredService<TaskClient>(), ChatPage.NewKey());
        await tasks.SubmitAsync(new TaskRequest { Id = id, Capability = capability, Input = Payload.FromObject($"{plans} {id}") });
        (await tasks.WaitAsync(id)).Problem.ShouldBeNull();
        return (await app.Services.GetRequiredService<StepClient>().ListAsync(id, 0, 100, _ => true, default)).Steps.ToDictionary(step => step.Name);
    }

    private async Task<ReplayedTask> ReplayAsync(ReplayPlan plan)
    {
        var replays = app.Services.GetRequiredService<ReplayClient>();
        var id = await replays.StartAsync(plan, TimeSpan.FromHours(1), 1, new Budget { Tokens = 100_000 }, "", default);
        return (await Wait.UntilAsync(() => replays.GetAsync(id, _ => true, default), report => report.HasEnded)).Tasks[0];
    }
}
