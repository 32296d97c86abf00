using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

namespace AgentNet;

/// <summary>
/// The task that a lambda such as <c>(Mailer mailer) => mailer.SendAsync(mail)</c> describes. The HTTP client compiles this file too. It cannot refer to
/// the types of a node, so attributes and contexts are recognized by their names.
/// </summary>
/// <param name="InputType">The declared type of the input, from which the schema of the capability is made.</param>
internal sealed record TypedCall(string Capability, object? Input, Type InputType, MethodInfo Method)
{
    private const string Example = "Write a call like (Mailer mailer) => mailer.SendAsync(mail).";
    private const string UsesReflection = "Makes types at run time.";
    private const string KeptByExpression = "An expression keeps the method that it calls. If another declaration is trimmed, the call is refused.";

    private static readonly ConcurrentDictionary<(Type Agent, MethodInfo Method), string?> Capabilities = [];

    /// <summary>The type of the task's result, or null if it has none. The items of a stream are a list.</summary>
    public Type? ResultType
    {
        [RequiresDynamicCode(UsesReflection)]
        [RequiresUnreferencedCode(UsesReflection)]
        get => ResultOf(Method.ReturnType);
    }

    /// <summary>Reads a call, and evaluates its input. The arguments for a context and a cancellation token are not evaluated.</summary>
    /// <exception cref="ArgumentException">The lambda is not one call of a capability.</exception>
    public static TypedCall Of(LambdaExpression call)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call is not { Parameters: [var agent], Body: MethodCallExpression body } || (body.Object is { } target && WithoutCast(target) != agent))
            throw new ArgumentException($"The lambda must be one call of a method of its parameter, and nothing else. {Example}", nameof(call));

        var name = $"{agent.Type.Name}.{body.Method.Name}";
        var capability = Capabilities.GetOrAdd((agent.Type, body.Method), static key => FindCapability(key.Agent, key.Method))
            ?? throw new ArgumentException(
                $"{name} is not a capability. Give it the attribute [Capability(\"name\")], or with AgentNet.Client [RemoteCapability(\"name\")].",
                nameof(call));
        var inputs = body.Method.GetParameters().Where(parameter => IsInput(parameter.ParameterType)).ToList();
        if (inputs.Count > 1) throw new ArgumentException($"{name} takes {inputs.Count} inputs. Put them into one record.", nameof(call));
        if (inputs.Count == 0) return new TypedCall(capability, Input: null, typeof(object), body.Method);

        var argument = body.Arguments[inputs[0].Position];
        if (new ParameterFinder(agent).IsIn(argument))
            throw new ArgumentException($"The input of {name} uses '{agent.Name}', which only stands for the agent. Make two calls.", nameof(call));

        return new TypedCall(capability, Evaluate(argument), inputs[0].ParameterType, body.Method);
    }

    /// <summary>Returns the name that a method has in [Capability] or [RemoteCapability], or null.</summary>
    public static string? ReadCapability(MethodInfo method) => method.CustomAttributes
        .FirstOrDefault(attribute => attribute.AttributeType.FullName is "AgentNet.CapabilityAttribute" or "AgentNet.RemoteCapabilityAttribute")
        ?.ConstructorArguments[0].Value as string;

    /// <summary>Returns the methods of a class that implement capabilities of its interfaces, each with its declaration.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = KeptByExpression)]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = KeptByExpression)]
    [UnconditionalSuppressMessage("Trimming", "IL2111", Justification = KeptByExpression)]
    public static IEnumerable<(MethodInfo Method, MethodInfo Declaration)> FindImplementations(Type agent) => agent.GetInterfaces()
        .Where(_ => !agent.IsInterface)
        .Select(contract => agent.GetInterfaceMap(contract))
        .SelectMany(map => map.TargetMethods.Zip(map.InterfaceMethods, (method, declaration) => (Method: method, Declaration: declaration)))
        .Where(pair => ReadCapability(pair.Declaration) is not null);

    /// <summary>Whether two methods are the same, or one overrides the other.</summary>
    public static bool AreSame(MethodInfo one, MethodInfo other) => one.GetBaseDefinition().HasSameMetadataDefinitionAs(other.GetBaseDefinition());

    /// <summary>Returns the type of the result of a method with this return type, or null if it has none.</summary>
    [RequiresDynamicCode(UsesReflection)]
    [RequiresUnreferencedCode(UsesReflection)]
    public static Type? ResultOf(Type returned)
    {
        if (returned == typeof(void) || returned == typeof(Task) || returned == typeof(ValueTask)) return null;
        if (ItemOf(returned) is { } item) return typeof(List<>).MakeGenericType(item);

        var isTask = returned.IsGenericType && returned.GetGenericTypeDefinition() is var type && (type == typeof(Task<>) || type == typeof(ValueTask<>));
        return isTask ? returned.GenericTypeArguments[0] : returned;
    }

    /// <summary>Returns the type of the items of an IAsyncEnumerable, or null for any other type.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    public static Type? ItemOf(Type sequence) => (sequence.IsInterface ? [sequence] : sequence.GetInterfaces())
        .FirstOrDefault(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>))?.GenericTypeArguments[0];

    /// <summary>An expression names the first declaration of a virtual method, while the attribute may be on an override or on an interface.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = KeptByExpression)]
    private static string? FindCapability(Type agent, MethodInfo method) =>
        ReadCapability(method.IsVirtual ? agent.GetMethods().FirstOrDefault(own => AreSame(own, method)) ?? method : method)
        ?? FindImplementations(agent).Where(pair => AreSame(pair.Method, method)).Select(pair => ReadCapability(pair.Declaration)).FirstOrDefault();

    private static bool IsInput(Type parameter) => parameter != typeof(CancellationToken) && parameter.FullName != "AgentNet.TaskContext";

    private static Expression WithoutCast(Expression target) => target is UnaryExpression { NodeType: ExpressionType.Convert } cast ? cast.Operand : target;

    private static object? Evaluate(Expression argument)
    {
        // Most inputs are constants or local variables.
        if (argument is ConstantExpression constant) return constant.Value;
        if (argument is MemberExpression { Member: FieldInfo field, Expression: ConstantExpression closure }) return field.GetValue(closure.Value);

        var input = Expression.Lambda<Func<object?>>(Expression.Convert(argument, typeof(object)));
        Func<object?> evaluate;
        try
        {
            evaluate = input.Compile(preferInterpretation: true);
        }
        catch (Exception unsupported) when (unsupported is ArgumentException or TypeLoadException or NotSupportedException)
        {
            // The interpreter starts much faster, but knows no spans, which C# uses even for array.Contains(x).
            evaluate = input.Compile();
        }

        return evaluate();
    }

    private sealed class ParameterFinder(ParameterExpression wanted) : ExpressionVisitor
    {
        private bool _isFound;

        public bool IsIn(Expression expression)
        {
            Visit(expression);
            return _isFound;
        }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            _isFound |= node == wanted;
            return node;
        }
    }
}
