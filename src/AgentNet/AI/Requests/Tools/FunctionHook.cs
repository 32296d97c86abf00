using AgentNet.AI.Inspection;
using AgentNet.AI.Traces;
using AgentNet.Telemetry;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Makes each function of a loop a step of the running task. The program's own invoker runs inside that step.</summary>
internal sealed class FunctionHook(FunctionInvokingChatClient loop)
{
    private static readonly AsyncLocal<FunctionInvocationContext?> Hooked = new();

    private readonly Func<FunctionInvocationContext, CancellationToken, ValueTask<object?>>? _own = loop.FunctionInvoker;

    public bool HasOwnInvoker => _own is not null;

    /// <summary>Returns false if the loop has its hook already.</summary>
    public static bool AddTo(FunctionInvokingChatClient loop)
    {
        lock (loop)
        {
            if (loop.FunctionInvoker?.Target is FunctionHook) return false;

            loop.FunctionInvoker = new FunctionHook(loop).InvokeAsync;
            return true;
        }
    }

    public ValueTask<object?> RunAsync(FunctionInvocationContext invocation, CancellationToken cancellationToken) =>
        _own?.Invoke(invocation, cancellationToken) ?? invocation.Function.InvokeAsync(invocation.Arguments, cancellationToken);

    private async ValueTask<object?> InvokeAsync(FunctionInvocationContext invocation, CancellationToken cancellationToken)
    {
        // An invoker that the program sets later may call the earlier hook.
        if (Hooked.Value == invocation) return await RunAsync(invocation, cancellationToken);

        Hooked.Value = invocation;
        return await (Tracing.Source.HasListeners() ? TraceAsync(invocation, cancellationToken) : GuardAsync(invocation, cancellationToken));
    }

    private ValueTask<object?> TraceAsync(FunctionInvocationContext invocation, CancellationToken cancellationToken) =>
        GenAISpans.TraceToolAsync(invocation, () => GuardAsync(invocation, cancellationToken));

    private ValueTask<object?> GuardAsync(FunctionInvocationContext invocation, CancellationToken cancellationToken) =>
        TaskModels.Find([invocation.CallContent]) is { } models
            ? new FunctionRunner(models, models.Runs.TakeCall(invocation, loop), invocation, this).InvokeAsync(cancellationToken)
            : UnrecordedCalls.Current?.InvokeAsync(invocation, this, cancellationToken) ?? RunAsync(invocation, cancellationToken);
}
