using System.Text.Json;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Conversations;
using AgentNet.Retries;
using AgentNet.Storage;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.ReadyAgents.Tests.Steps.StepNode;

namespace AgentNet.ReadyAgents.Tests.Steps;

public sealed class StepTests : IClassFixture<StepNode>
{
    private readonly StepNode _node;
    private readonly StagedModel _model;

    public StepTests(StepNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();
        _node.Instructions = "Be brief.";
    }

    [Fact]
    public async Task Steps_have_prompts_answers_arguments_and_results()
    {
        _model.Answer(_model.Call("stock", "tea"), _model.Call("shout", "tea")).Answer("We have tea.");
        var id = await _node.RunAsync("support", "Tea?");

        var page = await _node.ListAsync(id);

        page.Attempts.Single().Version.ShouldBe("2.3.4");
        page.Steps.Select(step => $"{step.Name} {step.State}")
            .ShouldBe(["model 1 completed", "function 0.0 completed", "shout completed", "model 2 completed"]);
        var first = page.Steps[0].Prompt!;
        first.Instructions.ShouldBe("Be brief.");
        first.Tools!.Value.EnumerateArray().Single(tool => tool.TextOf("name") == "stock").TextOf("parameters")!.ShouldContain("input");
        LinesOf(page.Steps[0])[^2].ShouldBe("user: Tea?");
        LinesOf(page.Steps[1]).ShouldBe(["""arguments: {"input":"tea"}""", "result: tea is in stock"]);
        LinesOf(page.Steps[2]).ShouldBe(["input: tea", "result: TEA"]);
        page.Steps[3].Prompt.ShouldSatisfyAllConditions(prompt => prompt!.Extends.ShouldBe(1), prompt => prompt!.Messages.Count.ShouldBe(2));
        LinesOf(page.Steps[3])[^2..].ShouldBe(["tool: tea is in stock\nTEA", "answer: We have tea."]);
        (await _node.GetAsync(id, "model 2")).Prompt!.Messages.Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_function_that_throws_is_failed_everywhere_and_only_its_step_has_the_exception()
    {
        _model.Answer(_model.Call("broken")).Answer("Sorry.");
        var id = await _node.RunAsync("support", "Tea?");

        var step = await _node.GetAsync(id, "2");

        (step.What, step.State).ShouldBe(("broken", "failed"));
        step.Failures!.Single().Message.ShouldBe("System.InvalidOperationException: no such column");
        step.Failures!.Single().Stack!.ShouldContain("StepNode.Query");
        var task = await _node.Tasks.GetAsync(id);
        task.Steps.Single(one => one.Failed).What.ShouldBe("broken");
        task.ToString().ShouldNotContain("no such column");
        (await _node.Services.GetRequiredService<RetryClient>().GetHistoryAsync(id))[1].State.ShouldBe("failed");
    }

    [Fact]
    public async Task A_failed_request_has_its_stack_without_the_words_of_the_client()
    {
        _model.Answer(new IOException("key sk-secret")).Answer("Fine.");
        var page = await _node.ListAsync(await _node.RunAsync("support", "Tea?", retries: 1));

        var step = page.Steps.Single();
        (step.State, step.Attempt).ShouldBe(("completed", 2));
        step.Failures!.Single().Stack!.ShouldStartWith("System.IO.IOException\n");
        step.Prompt!.Messages.Count.ShouldBe(1);
        page.Attempts.Select(attempt => $"{attempt.State} {attempt.Version}").ShouldBe(["failed 2.3.4", "completed 2.3.4"]);
        JsonSerializer.Serialize(page).ShouldNotContain("sk-secret");
    }

    [Fact]
    public async Task A_rejected_answer_is_shown_with_its_prompt()
    {
        _model.Answer(new TextReasoningContent("Hm."));
        var step = (await _node.ListAsync(await _node.RunAsync("support", "Tea?"))).Steps.Single();

        step.State.ShouldBe("failed");
        LinesOf(step)[^3..^1].ShouldBe(["user: Tea?", "rejected: [thinks] Hm."]);
    }

    [Fact]
    public async Task A_request_without_an_answer_shows_its_prompt_while_the_task_runs()
    {
        _model.Answer(StagedModel.Never);
        await _node.Tasks.SubmitAsync(new TaskRequest { Id = "hangs", Capability = "support", Input = Payload.FromObject("Tea?") });

        var page = await Wait.UntilAsync(() => _node.ListAsync("hangs"), page => page is { Steps.Count: 1, Attempts: [{ Version: "2.3.4" }] });

        page.Steps[0].State.ShouldBe("open");
        LinesOf(page.Steps[0])[^1].ShouldBe("user: Tea?");
        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = "hangs" });
    }

    [Fact]
    public async Task The_hash_changes_only_with_the_instructions()
    {
        List<string?> hashes = [];
        foreach (var instructions in new[] { "Be brief.", "Be brief.", "Be kind." })
        {
            _node.Instructions = instructions;
            _model.Answer("Yes.");
            var id = await _node.RunAsync("support", $"Question {hashes.Count}");
            hashes.Add((await _node.GetAsync(id, "1")).InstructionsHash);
            (await _node.Tasks.GetAsync(id)).Steps.Single().InstructionsHash.ShouldBe(hashes[^1]);
        }

        hashes[1].ShouldBe(hashes[0]);
        hashes[2].ShouldNotBe(hashes[0]);
    }

    [Fact]
    public async Task Durable_code_shows_its_calls_and_steps_with_failures_that_a_retry_has_overcome()
    {
        var page = await _node.ListAsync(await _node.RunAsync("order", "tea", retries: 1));

        page.Steps.Select(step => $"{StepText.TitleOf(step)} {step.State} {step.Input} {step.Result}")
            .ShouldBe(["step reserve completed  shelf 7", "call shout completed tea TEA", "step ship completed  shipped"]);
        page.Steps[2].Failures!.Single().Stack!.ShouldContain("StepNode.Query");
        page.Attempts[0].Failure!.Stack!.ShouldContain("StepNode.Query");
    }

    [Fact]
    public async Task A_retry_shows_the_steps_that_it_has_inherited()
    {
        _model.Answer(_model.Call("shout", "tea")).Answer(new IOException()).Answer("Done.");
        var retry = await _node.Services.GetRequiredService<RetryClient>().RetryAsync(await _node.RunAsync("support", "Tea?"));
        await _node.Tasks.WaitAsync(retry.RetryId);

        var steps = (await _node.ListAsync(retry.RetryId)).Steps;

        steps.Select(step => LinesOf(step)[^1].Split(' ')[0]).ShouldBe(["answer:", "result:", "answer:"]);
        LinesOf(steps[0]).ShouldContain("user: Tea?");
        LinesOf(steps[1]).ShouldContain("input: tea");
    }

    [Fact]
    public async Task Tasks_without_a_history_show_their_calls_and_stacks()
    {
        LinesOf((await _node.ListAsync(await _node.RunAsync("relay", "tea"))).Steps.Single()).ShouldBe(["input: tea", "result: TEA"]);

        var attempts = (await _node.ListAsync(await _node.RunAsync("crash", "now", retries: 1))).Attempts;

        attempts.Select(attempt => attempt.Failure!.Stack!.Contains("StepNode.Query")).ShouldBe([true, true]);
    }

    [Fact]
    public async Task A_task_of_an_earlier_release_shows_the_results_that_it_has()
    {
        var id = await _node.RunAsync("shout", "tea");
        var payloads = _node.Services.GetRequiredService<PayloadStore>();
        var answer = new ChatResponse(new ChatMessage(ChatRole.Assistant, [_model.Call("stock", "tea")]));
        await payloads.AddAsync(TestProfile.Stored(id), "step model 1", JsonSerializer.SerializeToUtf8Bytes(answer, AIJsonUtilities.DefaultOptions));
        await payloads.AddAsync(TestProfile.Stored(id), "step function 0.0", "\"Error: the function failed.\""u8.ToArray());

        var (model, function) = (await _node.GetAsync(id, "model 1"), await _node.GetAsync(id, "function 0.0"));

        LinesOf(model).ShouldBe(["note: The release that ran this step did not record prompts.", """answer: [calls stock] {"input":"tea"}"""]);
        (function.What, function.State, function.Input?.TextOf("input")).ShouldBe(("stock", "failed", "tea"));
    }

    [Fact]
    public async Task The_setting_turns_off_prompts_and_stacks()
    {
        _node.Settings["AgentNet:Tasks:RecordSteps"] = "false";
        await _node.RestartAsync();
        _model.Answer(_model.Call("broken")).Answer(new IOException());
        var id = await _node.RunAsync("support", "Tea?");
        var wasRecording = (await _node.ListAsync(id)).IsRecording;
        _node.Settings.Remove("AgentNet:Tasks:RecordSteps");
        await _node.RestartAsync();

        var page = await _node.ListAsync(id);

        wasRecording.ShouldBeFalse();
        page.Attempts.Single().Version.ShouldBe("2.3.4");
        page.Steps.Select(step => step.State).ShouldBe(["completed", "failed", "failed"]);
        page.Steps[0].Note!.ShouldContain("RecordSteps was false");
        foreach (var text in new[] { "Tea?", "Be brief.", "no such column", " at " }) JsonSerializer.Serialize(page).ShouldNotContain(text);
    }
}
