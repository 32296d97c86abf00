using System.Reflection;
using System.Reflection.Emit;

namespace AgentNet.Node.Updates;

/// <summary>
/// Finds the calls of <see cref="AgentMemory.GetAsync{T}"/> in the compiled program. Only they tell as which type a stored value
/// will be read, and a check cannot run the methods around them.
/// </summary>
internal static class MemoryReads
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    // The first byte of a token names its table.
    private const int GenericCalls = 0x2B;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(known => (OpCode)known.GetValue(null)!).ToDictionary(code => code.Value);

    private static readonly MethodInfo Get = typeof(AgentMemory).GetMethod(nameof(AgentMemory.GetAsync))!;

    public static List<Read> FindAll() =>
    [
        .. from assembly in AppDomain.CurrentDomain.GetAssemblies()
           where !assembly.IsDynamic && assembly.GetReferencedAssemblies().Any(name => name.Name == Get.Module.Assembly.GetName().Name)
           from type in TypesOf(assembly)
           from method in type.GetMethods(Declared)
           from read in FindIn(method)
           select read,
    ];

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partly)
        {
            return partly.Types.OfType<Type>();
        }
    }

    private static List<Read> FindIn(MethodInfo method)
    {
        try
        {
            return Scan(method, method.GetMethodBody()?.GetILAsByteArray() ?? []);
        }
        catch (Exception missing) when (missing is TypeLoadException or IOException or MissingMemberException)
        {
            // The method needs an assembly that the program lacks, so it never runs.
            return [];
        }
    }

    private static List<Read> Scan(MethodInfo method, byte[] code)
    {
        List<Read> reads = [];
        int? text = null;
        for (var at = 0; at < code.Length;)
        {
            var instruction = Codes[code[at] == OpCodes.Prefix1.Value ? (short)((code[at] << 8) | code[at + 1]) : code[at]];
            at += instruction.Size;
            var token = instruction.OperandType is OperandType.InlineMethod or OperandType.InlineString ? BitConverter.ToInt32(code, at) : 0;
            at += SizeOf(instruction.OperandType, code, at);

            // A constant key is the last text before the call, with at most a cancellation token between both.
            if (instruction.OperandType == OperandType.InlineString) text = token;
            if (instruction.OperandType != OperandType.InlineMethod || (text is null && token >>> 24 != GenericCalls)) continue;

            var called = method.Module.ResolveMethod(token, method.DeclaringType!.GetGenericArguments(), method.GetGenericArguments()) as MethodInfo;
            if (called is { IsGenericMethod: true } && called.GetGenericMethodDefinition() == Get)
                reads.Add(new Read(OwnerOf(method.DeclaringType), text is { } key ? method.Module.ResolveString(key) : null, called.GetGenericArguments()[0]));
            if (called?.ReturnType != typeof(CancellationToken)) text = null;
        }

        return reads;
    }

    private static string OwnerOf(Type type) => type is { DeclaringType: { } outer, Name: ['<', ..] } ? OwnerOf(outer) : type.Name;

    private static int SizeOf(OperandType operand, byte[] code, int at) => operand switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 * (1 + BitConverter.ToInt32(code, at)),
        _ => 4,
    };

    /// <param name="Owner">The name of the class whose code reads it.</param>
    /// <param name="Key">Null if the code computes the key.</param>
    internal sealed record Read(string Owner, string? Key, Type Type);
}
