using System.Reflection;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>The members of Microsoft Agent Framework that durable workflows need, and that are not public. A test finds each of them.</summary>
internal static class FrameworkMembers
{
    public const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private const string Runner = "InProc.InProcessRunnerContext";

    public static MethodInfo Initialize => field ??= FindMethod("Executor", "InitializeAsync");

    public static MethodInfo DeliveryStarting => field ??= FindMethod("Executor", "OnMessageDeliveryStartingAsync");

    public static MethodInfo DeliveryFinished => field ??= FindMethod("Executor", "OnMessageDeliveryFinishedAsync");

    public static MethodInfo Checkpointing => field ??= FindMethod("Executor", "OnCheckpointingAsync");

    public static MethodInfo CheckpointRestored => field ??= FindMethod("Executor", "OnCheckpointRestoredAsync");

    public static MethodInfo RestoringCallbacks => field ??= FindMethod("Executor", "get_CheckpointRestoringCallbacks");

    public static MethodInfo Bindings => field ??= FindMethod("Workflow", "get_ExecutorBindings");

    public static MethodInfo ReleaseOwnership => field ??= FindMethod("Workflow", "ReleaseOwnershipAsync");

    public static FieldInfo Owner => field ??= FindField("Workflow", "_ownerToken");

    public static FieldInfo RunnerOfContext => field ??= FindField($"{Runner}+BoundWorkflowContext", "<RunnerContext>P");

    public static MethodInfo PostRequest => field ??= FindMethod(Runner, "PostAsync");

    public static MethodInfo AttachRunner => field ??= FindMethod("Specialized.RequestInfoExecutor", "AttachRequestSink");

    public static MethodInfo PreviousAgent => field ??= FindMethod("Specialized.HandoffSharedState", "set_PreviousAgentId");

    /// <exception cref="PermanentTaskException">One is missing.</exception>
    public static void FindAll()
    {
        foreach (var member in typeof(FrameworkMembers).GetProperties())
            member.GetValue(obj: null, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null);
    }

    public static T Call<T>(this MethodInfo method, object target, params object?[] arguments) =>
        (T)method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;

    public static bool IsOfFramework(Type type) => type.Assembly == typeof(Workflow).Assembly;

    /// <summary>Returns the fields of a type and of its base types, also the private ones.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : FieldsOf(type.BaseType).Concat(type.GetFields(AnyInstance | BindingFlags.DeclaredOnly));

    public static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{field.Name}";

    private static MethodInfo FindMethod(string type, string name) => FindType(type)?.GetMethod(name, AnyInstance) ?? throw Missing(type, name);

    private static FieldInfo FindField(string type, string name) => FindType(type)?.GetField(name, AnyInstance) ?? throw Missing(type, name);

    private static Type? FindType(string name) => typeof(Workflow).Assembly.GetType($"{typeof(Workflow).Namespace}.{name}");

    private static PermanentTaskException Missing(string type, string name) => new(
        "framework-unsupported",
        $"Microsoft.Agents.AI.Workflows {typeof(Workflow).Assembly.GetName().Version} has no {type}.{name}, so its workflows cannot be made durable. "
        + "Update AgentNet.Models, or use the version of the framework on which it depends.");
}
