using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using AgentNet.Messages;

namespace AgentNet.Durable.Values;

/// <summary>
/// Stores an exception with its type, message, fields, data and inner exceptions, since catch clauses look at these, and throws the same one in a replay.
/// </summary>
internal static partial class ExceptionCopy
{
    private const int MaxValueLength = 16 << 10;
    private const int MaxData = 100;
    private const int MaxExceptions = 200;

    // Protobuf reads messages down to a depth of 100, and an exception in a field takes three levels.
    private const int MaxDepth = 25;

    private static readonly ConstructorInfo Initialize = typeof(Exception).GetConstructor([typeof(string), typeof(Exception)])!;
    private static readonly ConstructorInfo InitializeAggregate = typeof(AggregateException).GetConstructor([typeof(string), typeof(IEnumerable<Exception>)])!;

    private static readonly JsonSerializerOptions Json = new()
    {
        IncludeFields = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { ResultJson.UsePrivateMembers } },
    };

    /// <summary>An exception whose copy does not work is stored as its nearest base type whose copy does. What it lacks is in its Loss.</summary>
    public static StoredException Write(Exception error) => new Writer().Write(error, depth: 0);

    /// <summary>Returns null if the program no longer has the type, or its fields have other types now.</summary>
    public static Exception? TryRead(StoredException stored)
    {
        try
        {
            if (Type.GetType(stored.Type) is not { } type || !type.IsAssignableTo(typeof(Exception))) return null;

            // Some types add to the message that they are given, such as the name of a parameter.
            var inner = stored.Inner.Select(TryRead).OfType<Exception>().ToList();
            var error = Create(type, stored, stored.Message, inner);
            var added = error.Message.StartsWith(stored.Message, StringComparison.Ordinal) ? error.Message[stored.Message.Length..] : "";
            var isAddedTwice = added != "" && stored.Message.EndsWith(added, StringComparison.Ordinal);
            return isAddedTwice ? Create(type, stored, stored.Message[..^added.Length], inner) : error;
        }
        catch (Exception)
        {
            // The type's own code runs here, with fields that may be missing.
            return null;
        }
    }

    /// <summary>Returns in a sentence what the copy of an exception lacks, or null if it lacks nothing.</summary>
    public static string? FindLoss(StoredException stored) => stored.Loss != ""
        ? stored.Loss
        : stored.Inner.Select(inner => TryRead(inner) is null ? $"its inner exception {inner.Type} cannot be created." : FindLoss(inner))
            .FirstOrDefault(loss => loss is not null);

    private static Exception Create(Type type, StoredException stored, string message, List<Exception> inner)
    {
        var error = (Exception)RuntimeHelpers.GetUninitializedObject(type);
        if (error is AggregateException) InitializeAggregate.Invoke(error, [message, inner]);
        else Initialize.Invoke(error, [message, inner.FirstOrDefault()]);
        error.HResult = stored.HResult;
        foreach (var field in FieldsOf(type))
        {
            if (stored.TypedFields.TryGetValue(field.Name, out var typed)) field.SetValue(error, Read(typed));
            else if (stored.Fields.TryGetValue(field.Name, out var json)) field.SetValue(error, Read(json, field.FieldType));
        }

        if (stored.HelpLink != "") error.HelpLink = stored.HelpLink;
        foreach (var entry in stored.Data) error.Data[Read(entry.Key)!] = Read(entry.Value);
        return error;
    }

    private static object? Read(TypedValue value) => value switch
    {
        { Exception: { } error } => TryRead(error) ?? throw new JsonException($"{error.Type} cannot be created."),
        { Type: "" } => null,
        _ => Read(value.Json, Type.GetType(value.Type, throwOnError: true)!),
    };

    private static object? Read(string json, Type type) => type.IsAssignableTo(typeof(IMessage))
        ? JsonParser.Default.Parse(json, ((IMessage)Activator.CreateInstance(type)!).Descriptor)
        : JsonSerializer.Deserialize(json, type, Json);

    private static IEnumerable<FieldInfo> FieldsOf(Type type) => type == typeof(Exception) || type == typeof(AggregateException)
        ? []
        : FieldsOf(type.BaseType!).Concat(type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));

    public static string NameOf(Type type) => Versions().Replace(type.AssemblyQualifiedName!, "");

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]+")]
    private static partial Regex Versions();

    /// <summary>Writes one exception with all those inside it, which may refer to each other.</summary>
    private sealed class Writer
    {
        private int _count;

        public StoredException Write(Exception error, int depth)
        {
            _count++;
            IReadOnlyList<Exception> causes = error is AggregateException several ? several.InnerExceptions : error.InnerException is { } one ? [one] : [];
            var inner = causes.TakeWhile(_ => HasRoom(depth)).Select(cause => Write(cause, depth + 1)).ToList();
            for (var type = error.GetType(); ; type = type.BaseType!)
            {
                var stored = new StoredException { Type = NameOf(type), Message = error.Message, HResult = error.HResult, Inner = { inner } };
                stored.HelpLink = error.HelpLink ?? "";
                if (type != error.GetType()) Lose(stored, $"{error.GetType().Name} comes back as {type.Name}.");
                if (inner.Count < causes.Count) Lose(stored, $"it has more inner exceptions than the {MaxExceptions} that are stored, {MaxDepth} deep.");
                foreach (var field in FieldsOf(type)) AddField(stored, field, field.GetValue(error), depth);
                AddData(stored, error, depth);

                var copy = TryRead(stored);
                if (copy is null && type != typeof(Exception)) continue;
                if (copy?.Message != error.Message) Lose(stored, $"{type.Name}.Message comes back with another text.");
                return stored;
            }
        }

        private static void Lose(StoredException stored, string? loss)
        {
            if (stored.Loss == "") stored.Loss = loss ?? "";
        }

        private bool HasRoom(int depth) => _count < MaxExceptions && depth < MaxDepth;

        /// <summary>Earlier releases read only the fields that have their declared types.</summary>
        private void AddField(StoredException stored, FieldInfo field, object? value, int depth)
        {
            if (value is null || !ValueComparer.IsData(field)) return;

            var path = $"{field.DeclaringType!.Name}.{ValueComparer.NameOf(field)}";
            var (declared, loss) = value is Exception ? (null, "") : TryWrite(value, field.FieldType, path, depth);
            if (declared is not null) stored.Fields[field.Name] = declared.Json;
            if (loss is null) return;

            (var typed, loss) = TryWrite(value, value.GetType(), path, depth);
            if (typed is not null && (loss is null || declared is null)) stored.TypedFields[field.Name] = typed;
            Lose(stored, loss);
        }

        private void AddData(StoredException stored, Exception error, int depth)
        {
            var path = $"{error.GetType().Name}.Data[]";
            if (error.Data.Count > MaxData) Lose(stored, $"{path} has more than {MaxData} entries.");
            foreach (var name in error.Data.Keys.Cast<object>().Take(MaxData).ToList())
            {
                var (key, keyLoss) = TryWrite(name, name.GetType(), path, depth);
                var (value, loss) = error.Data[name] is { } known ? TryWrite(known, known.GetType(), path, depth) : (new TypedValue(), null);
                if (key is not null && value is not null) stored.Data.Add(new DataEntry { Key = key, Value = value });
                Lose(stored, keyLoss ?? loss);
            }
        }

        /// <summary>Returns no value for one that cannot be read back, such as a connection or a stream.</summary>
        private (TypedValue? Value, string? Loss) TryWrite(object value, Type type, string path, int depth)
        {
            var lost = $"{path} is not stored.";
            if (value is Exception error)
                return HasRoom(depth) && Write(error, depth + 1) is var inner ? (new() { Exception = inner }, FindLoss(inner)) : (null, lost);

            // The properties of a connection would be read back, with its password, and be no connection.
            if (value is IDisposable) return (null, lost);

            try
            {
                var json = value is IMessage message ? JsonFormatter.Default.Format(message) : JsonSerializer.Serialize(value, type, Json);
                var typed = new TypedValue { Type = NameOf(type), Json = json };
                if (json.Length > MaxValueLength || Read(typed) is not { } copy) return (null, lost);
                return (typed, value is IMessage ? null : ValueComparer.FindDifference(value, copy, path));
            }
            catch (Exception)
            {
                // Getters, setters and constructors of the value's type may throw anything.
                return (null, lost);
            }
        }
    }
}
