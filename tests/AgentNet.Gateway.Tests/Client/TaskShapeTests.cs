using System.Text.Json;
using AgentNet.Client;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;

namespace AgentNet.Gateway.Tests.Client;

/// <summary>
/// The client cannot share types with a node, so these tests fail when a field of a task is missing in one of them. TaskArgumentsTests checks the command.
/// </summary>
[Collection(nameof(GatewayNode))]
public sealed class TaskShapeTests(GatewayNode node)
{
    private static readonly string[] SetByNetwork =
    [
        "batch_id", "parent_id", "trace_parent", "client", "may", "retry_of", "retry_from", "addressee", "answer_schema", "inherits_region", "has_undo",
        "is_of_undo", "parent_pool", "takes_back", "caller", "caller_node", "is_of_message",
    ];

    private static readonly RemoteTaskOptions AllOptions = new()
    {
        Id = "a",
        Agent = "tester",
        Name = "title",
        Person = "alice",
        Tags = ["test"],
        VersionRange = "1.0.0",
        Needs = ["gpu=1"],
        Region = "eu",
        Strategy = "round-robin",
        Priority = 7,
        StartAt = DateTimeOffset.UnixEpoch.AddDays(1),
        Deadline = DateTimeOffset.UnixEpoch.AddDays(2),
        Timeout = TimeSpan.FromTicks(1),
        MaxRetries = 2,
        RetryDelay = TimeSpan.FromSeconds(3),
        MaxRetryDelay = TimeSpan.FromSeconds(4),
        Budget = new() { Tokens = 5, Cost = 6, Time = TimeSpan.FromSeconds(7), Depth = 8, AskPerson = true },
        Dependencies = ["b"],
        OnDependencyFailure = RemoteDependencyPolicy.Skip,
        Labels = new Dictionary<string, string> { ["team"] = "red" },
        Only = ["greet"],
        LiteralInput = true,
    };

    [Fact]
    public void The_client_can_set_every_field_of_the_API_and_of_a_request()
    {
        var body = Send(AllOptions);
        var request = body.ToRequest("");

        FindUnset(body).ShouldBeEmpty();
        FindUnset(body.Budget!).ShouldBeEmpty();
        FindUnset(body.Requirements!).ShouldBe(["AgentId", "AgentName"], "These are other names of Agent.");
        TaskRequest.Descriptor.Fields.InDeclarationOrder().Where(field => field.IsRepeated
                ? field.Accessor.GetValue(request) is System.Collections.IList { Count: 0 }
                : field.HasPresence ? !field.Accessor.HasValue(request) : Equals(field.Accessor.GetValue(request), field.Accessor.GetValue(new TaskRequest())))
            .Select(field => field.Name).ShouldBe(SetByNetwork, ignoreOrder: true);
    }

    [Fact]
    public void The_same_options_give_the_same_task_in_a_node()
    {
        var options = JsonSerializer.Deserialize<TaskCallOptions>(JsonSerializer.Serialize(AllOptions))!;
        typeof(TaskCallOptions).GetProperty(nameof(options.Budget))!.SetValue(options, options.Budget! with { Time = AllOptions.Budget!.Time });
        var sent = Send(AllOptions).ToRequest("");
        var request = new TaskRequest { Capability = sent.Capability, Input = sent.Input };
        options.ApplyTo(request);

        request.ShouldBe(sent);
        NamesOf(typeof(TaskCallOptions)).ShouldBe(NamesOf(typeof(RemoteTaskOptions)), ignoreOrder: true);
    }

    [Fact]
    public void Options_that_are_not_set_are_not_sent() =>
        JsonSerializer.Serialize(new Submission("greet", null, new() { Id = "a" }), ApiJson.Default.Submission).ShouldBe("""{"id":"a","capability":"greet"}""");

    /// <summary>The client follows both paths itself. Attempts, steps and the details of a hold are for operators.</summary>
    [Fact]
    public void The_client_reads_every_field_of_a_task() =>
        NamesOf(typeof(TaskResource)).Except(NamesOf(typeof(RemoteTask)))
            .ShouldBe(["ResultPath", "InputPath", "Attempts", "Steps", "Title", "HeldFor", "MayDropCall"], ignoreOrder: true);

    [Fact]
    public async Task The_description_of_the_API_has_every_field()
    {
        var schemas = (await node.GetAsync("/openapi/v1.json"))["components"]!["schemas"]!;

        foreach (var type in (Type[])[typeof(TaskBody), typeof(RequirementsBody), typeof(BudgetBody), typeof(TaskResource)])
        {
            schemas[type.Name]!["properties"]!.AsObject().Select(field => field.Key)
                .ShouldBe(NamesOf(type).Select(JsonNamingPolicy.CamelCase.ConvertName), ignoreOrder: true);
        }
    }

    private static TaskBody Send(RemoteTaskOptions options) =>
        GatewayJson.Read<TaskBody>(JsonSerializer.SerializeToUtf8Bytes(new Submission("greet", JsonElement.Parse("1"), options), ApiJson.Default.Submission));

    private static IEnumerable<string> NamesOf(Type type) => type.GetProperties().Select(property => property.Name);

    private static IEnumerable<string> FindUnset(object body) =>
        body.GetType().GetProperties().Where(property => property.GetValue(body) is null or false).Select(property => property.Name);
}
