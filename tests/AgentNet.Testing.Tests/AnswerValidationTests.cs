using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Text.Json;
using AgentNet.AI.Requests.Tools;
using AgentNet.People;
using AgentNet.Tasks.People;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class AnswerValidationTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>The validator of .NET is the oracle.</summary>
    [Theory]
    [InlineData("""{ "amount": 5, "street": "Main", "zip": "12345", "fee": 0.5 }""", null)]
    [InlineData("""{ "amount": 5, "street": "Main", "zip": "" }""", null)]
    [InlineData("""{ "street": "Main" }""", "amount")]
    [InlineData("""{ "amount": 501, "street": "Main" }""", "/amount")]
    [InlineData("""{ "amount": 5 }""", "street")]
    [InlineData("""{ "amount": 5, "street": null }""", "/street")]
    [InlineData("""{ "amount": 5, "street": " " }""", "The street field is required")]
    [InlineData("""{ "amount": 5, "street": "Main", "zip": "x123456789" }""", "Use five digits")]
    [InlineData("""{ "amount": 5, "street": "Main", "zip": "12345\n" }""", "Use five digits")]
    [InlineData("""{ "amount": 5, "street": "Main", "fee": 0.25 }""", "The fee is 0.5 to 9")]
    public async Task The_inbox_refuses_what_the_validator_refuses(string json, string? reason)
    {
        var value = JsonSerializer.Deserialize<Claim>(json, JsonSerializerOptions.Web)!;
        Validator.TryValidateObject(value, new ValidationContext(value), null, validateAllProperties: true).ShouldBe(reason is null);
        await using var network = await StartAsync<Claim>();
        var task = await network.SubmitAsync<string>("ask");

        if (reason is not null)
        {
            var refusal = await Should.ThrowAsync<AgentNetException>(() => network.AnswerAsync(json));
            (refusal.Code, refusal.Message.Contains(reason)).ShouldBe(("invalid-answer", true), refusal.Message);
        }

        await network.AnswerAsync(reason is null ? json : """{ "amount": 5, "street": "Main" }""");
        await network.AdvanceAsync(Day);
        (await task.ResultAsync()).ShouldContain("\"Amount\":5,");
    }

    [Theory]
    [InlineData("0.3", null)]
    [InlineData("0.4", "invalid-answer")]
    public async Task A_value_that_cannot_be_null_is_required_with_the_new_defaults(string defaults, string? code)
    {
        await using var network = await StartAsync<Decision>(defaults);
        await network.SubmitAsync<string>("ask");

        var refusal = await Record.ExceptionAsync(() => network.AnswerAsync("{}"));

        ((refusal as AgentNetException)?.Code).ShouldBe(code);

        if (code is not null) await network.AnswerAsync("""{ "pays": false }""");
        (await network.Services.GetRequiredService<InboxClient>().GetAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Rules_in_code_ask_again_with_their_reasons_and_a_replay_keeps_their_verdicts()
    {
        await using var network = await StartAsync<Trip>();
        var inbox = network.Services.GetRequiredService<InboxClient>();
        var task = await network.SubmitAsync<string>("ask");
        var today = DateOnly.FromDateTime(network.Services.GetRequiredService<TimeProvider>().GetUtcNow().UtcDateTime);

        await network.AnswerAsync(new Trip(today, [new Stop("Oslo", "no number")]));
        (await inbox.GetAsync()).ShouldHaveSingleItem().Text.ShouldBe("Which?\n\nThe last answer was refused: The phone field is not a valid phone number.");
        await network.AnswerAsync(new Trip(today.AddDays(-1), []));
        (await inbox.GetAsync()).ShouldHaveSingleItem().Text.ShouldBe("Which?\n\nThe last answer was refused: That day is over.");
        await network.AnswerAsync(new Trip(today, [new Stop("Bergen", "+47 1234")]));

        // The day is over when the task wakes.
        await network.AdvanceAsync(Day);
        (await task.ResultAsync()).ShouldContain("Bergen");
    }

    [Fact]
    public async Task A_range_of_decimals_works_for_the_input_of_a_capability_in_any_culture()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "," } };
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("bank", "pay", (Payment payment) => payment.Amount));

        (await (await network.SubmitAsync<decimal>("pay", new Payment(0.5m))).ResultAsync()).ShouldBe(0.5m);
        (await Should.ThrowAsync<AgentNetException>(() => network.SubmitAsync<decimal>("pay", new Payment(501)))).Code.ShouldBe("schema-violation");
    }

    [Theory]
    [InlineData("""{ "zip": "x123456789" }""", "Use five digits.")]
    [InlineData("""{ "fee": 10 }""", "/fee")]
    public void An_edit_of_a_call_obeys_the_attributes_of_its_parameters(string edit, string reason)
    {
        var ship = AIFunctionFactory.Create(
            ([RegularExpression("[0-9]{5}", ErrorMessage = "Use five digits.")] string zip, [Range(typeof(decimal), "0.5", "9")] decimal fee) => zip);
        var form = new AddressedFunction(ship, Addressee.Role("staff"), question: null, ["zip", "fee"]).CreateEdit(new() { ["zip"] = "12345", ["fee"] = 1 }, recorded: null);

        Should.Throw<AgentNetException>(() => ApprovalForm.Read($"yes {edit}", form)).Message.ShouldContain(reason);
        ApprovalForm.Read("yes zip: 54321", form).Text.ShouldBe("yes");
    }

    private static Task<TestNetwork> StartAsync<T>(string defaults = TestDefaults.Newest) => TestNetwork.StartAsync(
        net => net.AddAgent("desk", "ask", async (TaskContext context) =>
        {
            var answer = await context.AskPersonAsync<T>("Which?");
            await context.DelayAsync(Day);
            return JsonSerializer.Serialize(answer.Value);
        }),
        new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });

    private sealed class Claim
    {
        [Range(1, 500)]
        public decimal Amount { get; set; }

        [Required]
        public string? Street { get; set; }

        [RegularExpression("[0-9]{5}", ErrorMessage = "Use five digits.")]
        public string? Zip { get; set; }

        [Range(typeof(decimal), "0.5", "9", ParseLimitsInInvariantCulture = true, ErrorMessage = "The {0} is {1} to {2}.")]
        public decimal Fee { get; set; } = 1;
    }

    private sealed class Decision
    {
        public bool Pays { get; set; }

        public int Days { get; set; } = 14;

        public string? Note { get; set; }
    }

    private sealed record Payment([Range(typeof(decimal), "0.5", "500")] decimal Amount);

    private sealed record Stop(string Town, [Phone] string Phone);

    private sealed record Trip(DateOnly Day, List<Stop> Stops) : IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            Day < DateOnly.FromDateTime(validationContext.GetRequiredService<TimeProvider>().GetUtcNow().UtcDateTime) ? [new("That day is over.")] : [];
    }
}
