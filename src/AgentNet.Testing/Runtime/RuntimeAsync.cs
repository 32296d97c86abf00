using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;

namespace AgentNet.Testing.Runtime;

/// <summary>Reads the tasks of methods that were compiled with runtime-async, like those of .NET itself. They have no state machine.</summary>
internal static class RuntimeAsync
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.Static | BindingFlags.NonPublic;

    private static readonly Type? Frame = typeof(Task).Assembly.GetType("System.Runtime.CompilerServices.Continuation");
    private static readonly FieldInfo? Innermost = typeof(Task).GetField("m_stateObject", Private);
    private static readonly FieldInfo? Caller = Frame?.GetField("Next");
    private static readonly FieldInfo? ResumeInfo = Frame?.GetField("ResumeInfo");
    private static readonly MethodInfo? MethodAt = typeof(StackFrame).GetMethod("GetMethodFromNativeIP", Private);

    /// <summary>Returns the method whose suspended task this is. Null for any other task.</summary>
    public static unsafe MethodBase? FindMethod(Task task)
    {
        if (!task.GetType().Name.StartsWith("RuntimeAsyncTask", StringComparison.Ordinal)) return null;
        if (Innermost is null || Caller is null || ResumeInfo is null || MethodAt is null)
            throw new PlatformNotSupportedException("This version of .NET needs a newer version of AgentNet.Testing.");

        if (Innermost.GetValue(task) is not { } frame) return null;
        while (Caller.GetValue(frame) is { } caller) frame = caller;

        var info = (nint)Pointer.Unbox(ResumeInfo.GetValue(frame)!);
        var address = info == 0 ? 0 : Marshal.ReadIntPtr(info, (int)Marshal.OffsetOf(ResumeInfo.FieldType.GetElementType()!, "DiagnosticIP"));
        return address == 0 ? null : (MethodBase?)MethodAt.Invoke(null, [address]);
    }
}
