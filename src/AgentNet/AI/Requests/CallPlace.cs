using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Where a stored answer has a call, as the name of its step says. See <see cref="ModelCall.StepOf"/>.</summary>
/// <param name="Run">The prefix of its run.</param>
internal sealed partial record CallPlace(string Run, int Answer, int Index)
{
    public string AnswerStep => RunNames.StepOf(Run, Answer);

    [GeneratedRegex(@"^(?<run>(.*/)?)function (?<answer>\d+)\.(?<index>\d+)$")]
    private static partial Regex StepName { get; }

    /// <summary>Returns null for any other step.</summary>
    public static CallPlace? Parse(string step) => StepName.Match(step) is { Success: true, Groups: var name }
        ? new CallPlace(name["run"].Value, NumberOf(name["answer"]) + 1, NumberOf(name["index"]))
        : null;

    public FunctionCallContent? FindIn(JsonElement answer) =>
        answer.Deserialize<ChatResponse>(ChatInput.Json) is { } response ? ModelCall.FindAll(response).ElementAtOrDefault(Index) : null;

    private static int NumberOf(Capture digits) => int.Parse(digits.Value, CultureInfo.InvariantCulture);
}
