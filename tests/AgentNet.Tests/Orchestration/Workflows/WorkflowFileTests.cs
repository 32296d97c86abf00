using AgentNet.Messages;
using AgentNet.Workflows;

namespace AgentNet.Tests.Workflows;

public sealed class WorkflowFileTests
{
    private const string Small = """
        name: small
        inputs:
          folder: folder
          limit: { type: integer, default: 5 }
        stages:
          - id: list
            capability: files.list
            input: { folder: "${inputs.folder}" }
          - id: each
            capability: summarize
            map: ${stages.list.result.files}
            input:
              path: ${item.path}
              at: ${index}
            timeout: 1m30s
            retry: { times: 2, base: 500ms, cap: 10s }
            priority: 7
            tags: fast
          - id: all
            capability: report.write
            after: [list]
            on-dependency-failure: proceed
            input: { parts: "${stages.each.result}", bad: "${stages.each.failures}" }
        """;

    [Fact]
    public void A_file_has_stages_that_wait_for_what_they_read()
    {
        var workflow = WorkflowFile.Parse(Small, "small.yaml");

        workflow.Name.ShouldBe("small");
        workflow.Output.ShouldBe("all");
        workflow.Stages.Select(stage => string.Join(' ', [stage.Id, .. stage.Dependencies])).ShouldBe(["list", "each list", "all list each"]);
        workflow.Stages[2].OnDependencyFailure.ShouldBe(DependencyPolicy.Proceed);
        workflow.Stages[1].Task.ShouldBe(new TaskRequest
        {
            Capability = "summarize",
            Name = "each",
            Labels = { "stage=each" },
            Tags = { "fast" },
            Timeout = 90_000,
            MaxRetries = 2,
            RetryDelay = 500,
            MaxRetryDelay = 10_000,
            Priority = 7,
        });
    }

    [Theory]
    [InlineData("name: small", "nam: small", "1:1: a workflow has no 'nam'; did you mean 'name'?")]
    [InlineData("name: small", "name: 'a b'", "1:7: 'a b' is not a name; use 1 to 64 letters, digits, '-' and '_'")]
    [InlineData("folder: folder", "folder: foldr", "3:11: 'type' cannot be 'foldr'; did you mean 'folder'?")]
    [InlineData("default: 5", "default: five", "4:36: the default of 'limit' must be a whole number, not \"five\"")]
    [InlineData("    capability: summarize", "    capabilty: summarize", "10:5: a stage has no 'capabilty'; did you mean 'capability'?")]
    [InlineData("    capability: summarize\n", "", "9:5: a stage needs 'capability'")]
    [InlineData("id: each", "id: list", "9:9: the stage id 'list' is given twice")]
    [InlineData("after: [list]", "after: [lst]", "21:13: there is no stage 'lst'; did you mean 'list'?")]
    [InlineData("${stages.each.result}", "${stages.eech.result}", "23:21: there is no stage 'eech'; did you mean 'each'?")]
    [InlineData("${stages.each.result}", "${stages.each.reslt}", "23:21: ${stages.each.reslt}: write ${stages.ID.result}, .failures or .count")]
    [InlineData("${inputs.folder}", "${inputs.foldr}", "8:22: ${inputs.foldr}: there is no input 'foldr'; did you mean 'folder'?")]
    [InlineData("${inputs.folder}", "${item.path}", "8:22: ${item.path} exists only in the input of a stage with 'map'")]
    [InlineData("${inputs.folder}", "${inputs.folder", "8:22: ${inputs.folder has no closing brace")]
    [InlineData("${inputs.folder}", "${input.folder}", "8:22: ${input.folder} begins with 'input'; did you mean 'inputs'?")]
    [InlineData("${inputs.folder}", "${stages.all.count}", "6:9: stages wait for each other: list -> all -> list")]
    [InlineData("map: ${stages.list.result.files}", "map: stages.list", "11:10: 'map' must be one reference to a list, such as ${stages.list.result.files}, not 'stages.list'")]
    [InlineData("map: ${stages.list.result.files}", "map: ${item.x}", "11:10: ${item.x} exists only in the input of a stage with 'map'")]
    [InlineData("timeout: 1m30s", "timeout: soon", "15:14: 'timeout' must be a duration such as 250ms, 30s, 5m or 1h30m, up to 30d, not 'soon'")]
    [InlineData("timeout: 1m30s", "timeout: 90", "15:14: 'timeout' must be text, not a number")]
    [InlineData("times: 2", "times: -1", "16:21: 'times' must be a whole number from 0 to 1000, not -1")]
    [InlineData("times: 2", "tries: 2", "16:14: 'retry' has no 'tries'; did you mean 'times'?")]
    [InlineData("priority: 7", "priority: 11", "17:15: 'priority' must be a whole number from 0 to 10, not 11")]
    [InlineData("on-dependency-failure: proceed", "on-dependency-failure: ignore", "22:28: 'on-dependency-failure' cannot be 'ignore'; use one of fail, proceed, skip")]
    [InlineData("capability: files.list", "capability: files.list\n    capability: again", "8:5: not valid YAML: Duplicate key capability")]
    [InlineData("capability: files.list", "capability: &x files.list", "7:17: not valid YAML: anchors are not supported; write the value out")]
    [InlineData("capability: files.list", "capability: *x", "7:17: not valid YAML: aliases are not supported; write the value out")]
    [InlineData("name: small", "name: small # Gr\uFFFD\uFFFDe", "1:17: the file is not UTF-8. Save it in that encoding.")]
    [InlineData("capability: files.list", "capability: [files.list]", "7:17: 'capability' must be text, not a list")]
    public void An_error_has_its_line_and_column_and_what_was_meant(string original, string broken, string error)
    {
        Small.ShouldContain(original);
        ErrorOf(Small.Replace(original, broken)).Split('\n').ShouldContain("f.yaml:" + error);
    }

    [Theory]
    [InlineData("wait: 3d")]
    [InlineData("wait: 2026-12-24T07:00+01:00")]
    [InlineData("wait: ${stages.b.result.date}")]
    [InlineData("wait-for: payment/${stages.b.result.order}\n    timeout: 3d\n    otherwise: { paid: false }")]
    public void A_stage_can_wait_instead_of_running_a_task(string wait)
    {
        var workflow = WorkflowFile.Parse($"name: x\nstages:\n  - id: a\n    {wait}\n  - {{ id: b, capability: c }}\n", "f.yaml");

        workflow.Stages[0].Wait.ShouldNotBeNull();
        workflow.Capabilities.ShouldBe(["c"]);
    }

    [Theory]
    [InlineData("wait: soon", "4:11: 'wait' must be a duration such as 30m or 3d, or a time such as 2026-12-24T07:00+01:00, not 'soon'")]
    [InlineData("wait: 3", "4:11: 'wait' must be text, not a number")]
    [InlineData("wait:", "3:5: a stage that waits needs 'wait'")]
    [InlineData("wait: ${stages.c.result}", "4:11: there is no stage 'c'; did you mean 'a'?")]
    [InlineData("wait: 3d\n    capability: b", "5:5: a stage that waits has no 'capability'; use one of after, id, name, on-dependency-failure, wait")]
    [InlineData("wait-for: payment", "4:15: 'wait-for' must be the name and key of a signal, such as payment/17, not 'payment'")]
    [InlineData("wait-for: payment/17\n    timeout: soon", "5:14: 'timeout' must be a duration such as 30m or 3d, or a time such as 2026-12-24T07:00+01:00, not 'soon'")]
    public void A_wait_that_makes_no_sense_is_refused_with_its_place(string wait, string error) =>
        ErrorOf($"name: x\nstages:\n  - id: a\n    {wait}\n").Split('\n').ShouldContain("f.yaml:" + error);

    [Theory]
    [InlineData("", "f.yaml:1:1: not valid YAML: the file is empty")]
    [InlineData("- a\n- b\n", "f.yaml:1:1: a workflow is a mapping with name, description, inputs, stages, output, priority, not a list")]
    [InlineData("name: x\nstages: []\n", "f.yaml:2:9: a workflow needs 'stages', a list of 1 to 1000 stages")]
    [InlineData("name: x\nstages:\n  - just text\n", "f.yaml:3:5: a stage is a mapping with id, name, capability")]
    [InlineData("name: x\nstages:\n\t- id: a\n", "f.yaml:3:1: not valid YAML")]
    [InlineData("name: [x, y\nstages: []\n", "f.yaml:1:9: not valid YAML: something is not closed here")]
    [InlineData("name: x\nstages: [{id: a, capability: b}]\n---\nname: y\n", "f.yaml:3:1: not valid YAML: a file holds one document; a second one begins here")]
    [InlineData("{ \"name\": \"x\",\n\t\"stages\": [ }", "f.yaml:2:14: not valid YAML")]
    public void Text_that_is_no_workflow_is_refused_with_its_place(string text, string error) => ErrorOf(text).ShouldStartWith(error);

    [Fact]
    public void All_errors_of_a_file_are_told_at_once() =>
        ErrorOf("name: x\nstages:\n  - id: a\n    capabilty: b\n    after: [c]\n    retry: x\n").Split('\n')
            .Select(error => error.Split(':')[1]).ShouldBe(["3", "4", "5", "6"]);

    [Fact]
    public void Deep_nesting_is_refused_before_it_fills_the_stack() =>
        ErrorOf("name: " + new string('[', 500_000)).ShouldContain("nested deeper than 64 levels");

    [Theory]
    [InlineData("250ms", 250)]
    [InlineData("1.5s", 1_500)]
    [InlineData("1h 30m", 5_400_000)]
    [InlineData("2d", 172_800_000)]
    [InlineData("24:00:00", 86_400_000)]
    public void Durations_are_numbers_with_units(string text, long milliseconds) =>
        WorkflowFile.Parse(Small.Replace("1m30s", text), "f.yaml").Stages[1].Task.Timeout.ShouldBe(milliseconds);

    [Theory]
    [InlineData("'5'")]
    [InlineData("5 weeks")]
    [InlineData("0s")]
    [InlineData("31d")]
    [InlineData("1h and 5m")]
    public void Anything_else_is_no_duration(string text) => ErrorOf(Small.Replace("1m30s", text)).ShouldContain("must be a duration");

    [Fact]
    public void The_example_in_the_readme_is_a_workflow()
    {
        var readme = File.ReadAllText(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../../docs/durable/workflows.md"));
        WorkflowFile.Parse(readme.Split("```yaml")[1].Split("```")[0], "example.yaml").Name.ShouldBe("word-count");
    }

    [Fact]
    public void The_corpus_report_comes_with_the_product()
    {
        ReadyWorkflows.Names.ShouldContain("corpus-report");
        ReadyWorkflows.Find("corpus-report")!.Inputs.Where(input => input.IsRequired).Select(input => input.Name).ShouldBe(["input"]);
        ReadyWorkflows.Find("no-such").ShouldBeNull();
    }

    private static string ErrorOf(string text)
    {
        var error = Should.Throw<AgentNetException>(() => WorkflowFile.Parse(text, "f.yaml"));
        error.Code.ShouldBe("invalid-workflow");
        return error.Message;
    }

    private static string ThisFile([System.Runtime.CompilerServices.CallerFilePath] string path = "") => path;
}
