using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Schemas;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Ends a begun call that an update has left without a function that can run it.</summary>
internal readonly struct ObsoleteCall(TaskModels models, ModelCall call, FunctionInvocationContext invocation)
{
    private const string UnfitNote = "unfit arguments";

    private TaskHistory History => models.Context.TaskHistory;

    /// <summary>Arguments that have never fitted are a mistake of the model, and not the result of an update. Used before the step of the call.</summary>
    public void NoteUnfitArguments()
    {
        var isNew = call.Run.Resumed is null && !History.Expects(call.Step) && !History.HasValue(Slots.OfStep(call.Step));
        if (isNew && (FindRenamedParameter() ?? FindRetypedParameter()) is not null) History.AddNote(UnfitNote, call.Step);
    }

    /// <summary>Returns null if the call can run. Otherwise it holds the task, until the call is denied or an operator drops it.</summary>
    /// <remarks>Used inside the step of the call.</remarks>
    public async ValueTask<string?> TryEndAsync()
    {
        if (FindProblem() is not { } problem) return null;
        var warning = CodeWarnings.CallObsolete(call.Content.Name, call.Step, problem);
        models.Context.Turn.Update.Obstacles.Enqueue(warning);

        // The replay in a test ends at the open question.
        if (History.DryRun is null) History.Observer?.Warned(warning);
        if (await EarlierApprovals.FindDenialAsync(models.Context, call) is { } denial) return denial;
        if (!History.HoldUntilDecided(warning)) await History.HaltIfEndedAsync();

        History.WithdrawVerdict(call.Verdict);
        call.Amendment = null;
        return await new DroppedCall(models.Context, call).EndAsync();
    }

    private string? FindProblem()
    {
        if (invocation.Function.GetService<RemovedFunction>() is not null) return "the agent has no function of this name";
        if (History.ResumesStep && models.Names.ListMembersIn($"{call.Step}/").FirstOrDefault(IsGone) is { } member)
            return $"'{member}' has worked on it, and is no longer a local agent of the function";

        var hasBegun = History.ResumesStep || call.Run.Resumed is not null;
        return (hasBegun && !History.FindNotes(UnfitNote).Contains(call.Step) ? FindUnfitParameter() : null)
            ?? (hasBegun || call.IsApproved ? FindChangedValue() : null);
    }

    private string? FindChangedValue()
    {
        var (function, arguments) = FittedFunction.Unwrap(invocation);
        return call.Approval.Record?.Bind(function, arguments, edits: null, models.Context.Options).Problem;
    }

    private string? FindUnfitParameter()
    {
        if (FindRenamedParameter() is { } renamed) return $"it has no argument for the parameter '{renamed}'";

        // Earlier releases have noted no types, and a middleware of the program may convert an argument.
        return models.Context.Options.Has(Change.RetypedParametersHold) && FindRetypedParameter() is { } retyped
            ? $"its argument does not fit the type of the parameter '{retyped}'"
            : null;
    }

    private bool IsGone(string member) => models.Host?.HasLocalMember(member) == false;

    /// <summary>Reads each argument as the function would. Its schema is stricter: a function takes "5" for a number.</summary>
    private string? FindRetypedParameter()
    {
        var function = invocation.Function;
        foreach (var parameter in function.UnderlyingMethod?.GetParameters() ?? [])
        {
            if (!invocation.Arguments.TryGetValue(parameter.Name ?? "", out var argument)) continue;
            try
            {
                // Some clients return objects, which a replay has as JSON.
                JsonSerializer.SerializeToElement(argument, ChatInput.Json).Deserialize(parameter.ParameterType, function.JsonSerializerOptions);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                // The converters and constructors of the program may throw anything.
                return parameter.Name;
            }
        }

        return null;
    }

    /// <summary>Returns a parameter that lacks its argument: a required one, or any other if an argument is left over.</summary>
    private string? FindRenamedParameter()
    {
        var (function, arguments) = (invocation.Function, invocation.Arguments);
        var parameters = ApprovalQuestion.ParametersOf(function).ToList();
        return function.JsonSchema.ItemsOf("required").Select(name => name.ToString()).Except(arguments.Keys).FirstOrDefault()
            ?? (arguments.Keys.Except(parameters).Any() ? parameters.Except(arguments.Keys).FirstOrDefault() : null);
    }
}
