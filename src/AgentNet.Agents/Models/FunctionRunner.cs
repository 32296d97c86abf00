using System.Text.Json;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Steps;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Runs the functions that a model calls. Results are stored, so that a retry of the task does not repeat the calls.</summary>
internal sealed class FunctionRunner(TaskContext context, ILogger logger)
{
    private readonly LoopGuard _guard = new();

    /// <summary>Fails the task when the model keeps repeating a call. An exception thrown by the function itself would only be reported to the model.</summary>
    public void ThrowIfLooping()
    {
        if (_guard.Failure is { } failure) throw failure;
    }

    /// <summary>Notes which functions an answer of the model calls although they do not exist. The model is told so, and may try again without end.</summary>
    public void NoteUnknown(int answer, ChatResponse response, ChatOptions? options)
    {
        var unknown = response.Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>()
            .Where(call => options?.Tools?.Any(tool => tool.Name == call.Name) != true);
        foreach (var call in unknown) _guard.Check(answer, call.Name, ArgumentsOf(call), "unknown");
    }

    public async ValueTask<object?> InvokeAsync(FunctionInvocationContext call, CancellationToken cancellationToken)
    {
        if (context.Exchange is not null) await context.Exchange.BeginCallAsync();
        var result = await KeepAsync(call, await GetResultAsync(call, cancellationToken));
        return _guard.Check(call.Iteration, call.Function.Name, ArgumentsOf(call.CallContent), result);
    }

    /// <summary>Adds a result to the transcript, and returns it for the model. A file goes to the person, and the model learns only that.</summary>
    private async Task<object?> KeepAsync(FunctionInvocationContext call, object? result)
    {
        if (context.Exchange is not { } exchange) return result;

        var file = FindFile(result);
        if (file is not null) result = ModelFiles.Describe(file, "was given to the user").Text;
        await exchange.AddResultAsync(new FunctionResultContent(call.CallContent.CallId, result), file);
        return result;
    }

    private async ValueTask<object?> GetResultAsync(FunctionInvocationContext call, CancellationToken cancellationToken)
    {
        // The network itself stores the result of a sub-task, and a refusal is the same each time.
        var isStored = call.Function.GetService<NetworkFunction>() is null && call.Function.GetService<RefusedFunction>() is null;
        if (AnswerReader.IsUnreadable(call.CallContent))
        {
            logger.LogWarning("The language model called {Function} with arguments that are not a JSON object. The function does not run, and the model is asked to correct them.", call.Function.Name);
            return $"Error: nothing was done, since the arguments of this call are not a JSON object. Call {call.Function.Name} again with all its arguments.";
        }

        if (!isStored) return await call.Function.InvokeAsync(call.Arguments, cancellationToken);

        var step = new TaskStep { Name = $"function {call.Iteration}.{call.FunctionCallIndex}", What = call.Function.Name };
        var result = await context.Steps.OnceAsync(step.Name, () =>
        {
            step.StartedAt = Now();
            return RunAsync(call, step, cancellationToken);
        });
        step.EndedAt = Now();
        if (step.StartedAt > 0) await context.Budget.RecordAsync(step);
        return ToResult(result);
    }

    private async Task<JsonElement> RunAsync(FunctionInvocationContext call, TaskStep step, CancellationToken cancellationToken)
    {
        object? result;
        try
        {
            result = await call.Function.InvokeAsync(call.Arguments, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            if (error is SubTaskException && context.Exchange is not null) await context.Exchange.HaltIfEndedAsync();

            logger.LogWarning(error, "The function {Function} failed. The failure is reported to the language model.", call.Function.Name);
            step.Failed = true;
            context.TaskHistory.ReportFailure(error);

            // Only this exception has a text that is written for the caller.
            result = error is PermanentTaskException ? $"{StepReader.FunctionFailed} {error.Message}" : StepReader.FunctionFailed;
        }

        if (result is DataContent file && context.Exchange is not null) result = await context.Exchange.StoreFileAsync(file);
        var written = JsonSerializer.SerializeToElement(result, AIJsonUtilities.DefaultOptions);

        // The step of a cancelled attempt never returns.
        if (cancellationToken.IsCancellationRequested) await KeepAsync(call, ToResult(written));
        return written;
    }

    private static HostedFileContent? FindFile(object? result) =>
        result is JsonElement { ValueKind: JsonValueKind.Object } json
        && json.TryGetProperty("fileId", out var id) && id.ValueKind == JsonValueKind.String && MessageFiles.IsId(id.GetString()!)
            ? new HostedFileContent(id.GetString()!) { MediaType = TextOf(json, "mediaType"), Name = TextOf(json, "name") }
            : null;

    private static string? TextOf(JsonElement json, string name) => json.TryGetProperty(name, out var value) ? value.ToString() : null;

    /// <summary>Removes the quotation marks of JSON from a text, so that the model reads the same the first time and after a retry.</summary>
    private static object? ToResult(JsonElement written) => written.ValueKind switch
    {
        JsonValueKind.String => written.GetString(),
        JsonValueKind.Null => null,
        _ => written,
    };

    private static string ArgumentsOf(FunctionCallContent call) => JsonSerializer.Serialize(call.Arguments, AIJsonUtilities.DefaultOptions);

    private long Now() => context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
