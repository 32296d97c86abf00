using System.Collections.Concurrent;
using System.Reflection;
using AgentNet.Common;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.Resources;
using Microsoft.Extensions.AI;

namespace AgentNet.Agents;

/// <summary>A method of an agent that does tasks or handles messages, with the JSON Schemas of its input and result.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CapabilityMethod
{
    private static readonly MethodInfo Collect =
        typeof(CapabilityMethod).GetMethod(nameof(CollectAsync), BindingFlags.NonPublic | BindingFlags.Static)!;

    // Found by reflection, which takes longer than many methods.
    private static readonly ConcurrentDictionary<Type, Type?> ItemTypes = [];

    private readonly AIFunction _function;
    private readonly ParameterInfo? _input;
    private readonly Type? _resultType;
    private readonly bool _isSynchronous;

    /// <param name="contextType">The type of context that the method may take besides its input: that of a task or of a message.</param>
    /// <param name="createAgent">Creates the agent for each call. It is disposed after the call.</param>
    /// <param name="target">The agent for all calls, if none is created for each.</param>
    public CapabilityMethod(
        string name, string description, MethodInfo method, Type contextType, Func<IServiceProvider, object>? createAgent, object? target = null)
    {
        Name = name;
        Description = description;

        var inputs = method.GetParameters()
            .Where(parameter => parameter.ParameterType != contextType && parameter.ParameterType != typeof(CancellationToken))
            .ToList();
        if (inputs.Count > 1)
            throw new ArgumentException($"{method.DeclaringType?.Name}.{method.Name} takes {inputs.Count} inputs. Put them into one record.");
        _input = inputs.SingleOrDefault();
        _resultType = TypedCall.ResultOf(method.ReturnType);
        _isSynchronous = method.ReturnType == typeof(void) || _resultType == method.ReturnType;
        TakesContext = method.GetParameters().Any(parameter => parameter.ParameterType == contextType);
        BuildHash = (uint)method.Module.ModuleVersionId.GetHashCode();
        InputSchema = _input is null ? PayloadSchema.Any : SchemaOf(_input.ParameterType, _input, method);
        OutputSchema = _resultType is null ? PayloadSchema.Any : SchemaOf(_resultType, method.ReturnParameter, method);

        // Parameters are bound to the task here. The function awaits what the method returns.
        var options = new AIFunctionFactoryOptions
        {
            Name = name,
            ExcludeResultSchema = true,
            ConfigureParameterBinding = parameter => new()
            {
                ExcludeFromSchema = true,
                BindParameter = parameter.ParameterType == contextType
                    ? (_, arguments) => ((Call)arguments).Context
                    : (_, arguments) => ((Call)arguments).Input,
            },
            MarshalResult = (result, _, _) => new ValueTask<object?>(result),
        };
        _function = method.IsStatic || createAgent is null
            ? AIFunctionFactory.Create(method, target, options)
            : AIFunctionFactory.Create(method, arguments => Create(createAgent, (Call)arguments), options);
    }

    public string Name { get; }

    public string Description { get; }

    public PayloadSchema InputSchema { get; }

    public PayloadSchema OutputSchema { get; }

    internal IReadOnlyList<ResourceAmount> Needs { get; init; } = [];

    /// <summary>Set for an agent with a language model, which gets whole messages.</summary>
    internal FileLimits? Files { get; init; }

    internal bool IsUntrusted { get; init; }

    internal bool TakesContext { get; }

    internal bool IsSynchronous => _isSynchronous;

    internal Type? InputType => _input?.ParameterType;

    internal Type? ResultType => _resultType;

    /// <summary>Changes with the assembly that contains the method.</summary>
    internal uint BuildHash { get; }

    public Capability Describe() => new()
    {
        Name = Name, Description = Description, InputSchema = InputSchema.Text, OutputSchema = OutputSchema.Text, Needs = { Needs.Select(need => need.ToString()) },
        TakesMessages = Files is not null, FileTypes = { Files?.Types ?? [] }, MaxFileSize = Files?.MaxSize ?? 0, IsUntrusted = IsUntrusted,
    };

    /// <summary>Calls the method and returns its result as JSON.</summary>
    /// <exception cref="PermanentTaskException">The input or the result does not fit its schema.</exception>
    public async Task<byte[]> InvokeAsync(
        IServiceProvider services, ReadOnlyMemory<byte> input, object context, CancellationToken cancellationToken)
    {
        var call = new Call(_input is null ? null : Read(input, _input), context) { Services = services };
        var mayCallOthers = TakesContext && context is TaskContext;
        var result = await (_isSynchronous
            ? BlockingCalls.RunAsync(() => _function.InvokeAsync(call, cancellationToken), mayQueue: !mayCallOthers, cancellationToken)
            : _function.InvokeAsync(call, cancellationToken));
        if (result is not null && ItemTypes.GetOrAdd(result.GetType(), TypedCall.ItemOf) is { } item)
            result = await (Task<object>)Collect.MakeGenericMethod(item).Invoke(null, [result, context, cancellationToken])!;

        var output = _resultType is null ? "null"u8.ToArray() : Write(result, _resultType);
        Check(OutputSchema, output, "result");
        return output;
    }

    /// <summary>Returns why the method does not accept an input, with the name of the field, or null if it does.</summary>
    internal string? FindInputProblem(ReadOnlyMemory<byte> input)
    {
        try
        {
            if (_input is not null) Read(input, _input);
            return null;
        }
        catch (PermanentTaskException wrong)
        {
            return wrong.InnerException?.Message ?? InputSchema.FindViolation(input);
        }
    }

    private static object Create(Func<IServiceProvider, object> createAgent, Call call)
    {
        try
        {
            return createAgent(call.Services!);
        }
        catch (Exception error)
        {
            (call.Context as TaskContext)?.TaskHistory?.CreationFailure = error;
            throw;
        }
    }

    private object? Read(ReadOnlyMemory<byte> input, ParameterInfo parameter)
    {
        if (parameter.HasDefaultValue && input.Span.SequenceEqual("null"u8)) return parameter.DefaultValue;

        Check(InputSchema, input, "input");
        try
        {
            return AgentJson.Read(input.Span, parameter.ParameterType);
        }
        catch (JsonException error)
        {
            throw new PermanentTaskException("schema-violation", $"The input of '{Name}' cannot be read: {error.Message}", error);
        }
    }

    private byte[] Write(object? result, Type type)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(result, type, AgentJson.Options);
        }
        catch (Exception error) when (error is JsonException or NotSupportedException or ArgumentException)
        {
            // Another attempt would fail in the same way.
            throw new PermanentTaskException("schema-violation", $"The result of '{Name}' cannot be written as JSON: {error.Message}", error);
        }
    }

    private void Check(PayloadSchema schema, ReadOnlyMemory<byte> json, string side)
    {
        if (schema.FindViolation(json) is { } violation)
            throw new PermanentTaskException("schema-violation", $"The {side} of '{Name}' does not fit its schema: {violation}");
    }

    /// <summary>Reports each item as a part of the result, and returns all items as the result.</summary>
    private static async Task<object> CollectAsync<T>(IAsyncEnumerable<T> items, object context, CancellationToken cancellationToken)
    {
        var all = new List<T>();
        await foreach (var item in items.WithCancellation(cancellationToken))
        {
            if (context is TaskContext task) await task.PartialAsync(item);
            all.Add(item);
        }

        return all;
    }

    private static PayloadSchema SchemaOf(Type type, ParameterInfo declared, MethodInfo method)
    {
        try
        {
            return PayloadSchema.Of(type, declared);
        }
        catch (Exception wrong) when (wrong is NotSupportedException or InvalidOperationException or ArgumentException or JsonException)
        {
            var verb = declared == method.ReturnParameter ? "returns" : "takes";
            throw new ArgumentException($"{method.DeclaringType?.Name}.{method.Name} {verb} a type that cannot work: {wrong.Message} Use text, or a record with public properties.", wrong);
        }
    }

    private sealed class Call(object? input, object context) : AIFunctionArguments
    {
        public object? Input => input;

        public new object Context => context;
    }
}
