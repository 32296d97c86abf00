using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace AgentNet.Durable.Values;

/// <summary>
/// Compares a value with its copy from the history, field by field and at any depth. This finds what a comparison of JSON cannot: types, fields and
/// comparers that were never written. It calls no getters of the program, and enumerates no queries.
/// </summary>
internal sealed class ValueComparer
{
    // JSON ends at a depth of 64, so only private fields lead deeper.
    private const int MaxDepth = 200;

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = [];

    private HashSet<object>? _visited;

    /// <summary>Returns the first difference in a sentence, or null if there is none. The sentence names fields and types, never values or keys.</summary>
    /// <param name="root">What the sentence calls the value itself.</param>
    public static string? FindDifference(object? value, object? copy, string root = "$") =>
        new ValueComparer().Compare(value, copy, depth: 0) is { } rest ? root + rest : null;

    /// <summary>Whether a field holds data. Events, caches of the kind <see cref="Lazy{T}"/> and running operations do not.</summary>
    public static bool IsData(FieldInfo field) => field.FieldType is { IsPointer: false } type
        && !type.IsAssignableTo(typeof(Delegate)) && !type.IsAssignableTo(typeof(Task)) && type != typeof(CancellationToken)
        && !(type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>));

    /// <summary>Returns the name of a field, or of the property or parameter for which the compiler has made it.</summary>
    public static string NameOf(FieldInfo field) => field.Name.StartsWith('<') ? field.Name[1..field.Name.IndexOf('>')] : field.Name;

    /// <summary>Returns the rest of the sentence, which begins with the path below these values.</summary>
    private string? Compare(object? value, object? copy, int depth)
    {
        if (ReferenceEquals(value, copy) || depth > MaxDepth) return null;
        if (value is null || copy is null) return " is not stored.";

        var (type, shape) = (value.GetType(), ShapeOf(value));
        if (shape.IsSequence && ShapeOf(copy).IsSequence)
            return IsVisited(value) ? null : TryCompareSequences((IEnumerable)value, (IEnumerable)copy, shape, depth);
        if (type != copy.GetType() && !(value is JsonNode && copy is JsonNode) && !(shape.IsHidden && copy.GetType().IsInstanceOfType(value)))
            return $" has the type {NameOf(type)}, and comes back as {NameOf(copy.GetType())}.";
        if (shape.IsScalar) return value.Equals(copy) ? null : " is not stored.";
        return shape.Fields.Length == 0 || IsVisited(value) ? null : CompareFields(value, copy, shape, depth);
    }

    private string? CompareFields(object value, object copy, Shape shape, int depth)
    {
        foreach (var field in shape.Fields)
            if (Compare(field.GetValue(value), field.GetValue(copy), depth + 1) is { } rest) return $".{NameOf(field)}{rest}";
        return null;
    }

    /// <summary>A collection in a private field may never have been created, or be in use by another thread. That shows no difference.</summary>
    private string? TryCompareSequences(IEnumerable value, IEnumerable copy, Shape shape, int depth)
    {
        try
        {
            return CompareSequences(value, copy, shape, depth);
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>An array may come back as a list, since the code has only asked for an interface.</summary>
    private string? CompareSequences(IEnumerable value, IEnumerable copy, Shape shape, int depth)
    {
        if (shape.IsQuery || (!shape.HasCount && value.GetType() != copy.GetType()))
            return " is a query, which runs again at each use. Call ToList() on it.";
        if (value is byte[] bytes && copy is byte[] copied) return bytes.AsSpan().SequenceEqual(copied) ? null : " is not stored.";
        if (!Equals(FindOwnComparer(value), FindOwnComparer(copy))) return " comes back without its comparer.";

        if (value.GetType() == copy.GetType())
        {
            if (CompareFields(value, copy, shape, depth) is { } rest) return rest;
        }
        else if (Array.Exists(shape.Fields, field => field.IsPublic || field.Name.StartsWith('<')))
        {
            return $" has the type {NameOf(value.GetType())}, and comes back as {NameOf(copy.GetType())}.";
        }

        var inner = value is IDictionary entries && copy is IDictionary copiedEntries && HasScalarKeys(entries)
            ? CompareEntries(entries, copiedEntries, depth)
            : CompareItems(value, copy, depth);
        return inner is null ? null : $"[]{inner}";
    }

    /// <summary>Looks the keys up, since a concurrent dictionary and its copy may differ in their order.</summary>
    private string? CompareEntries(IDictionary value, IDictionary copy, int depth)
    {
        if (value.Count != copy.Count) return " is not stored.";

        foreach (DictionaryEntry entry in value)
            if ((copy.Contains(entry.Key) ? Compare(entry.Value, copy[entry.Key], depth + 1) : " is not stored.") is { } rest) return rest;
        return null;
    }

    private string? CompareItems(IEnumerable value, IEnumerable copy, int depth)
    {
        using var copies = copy.Cast<object?>().GetEnumerator();
        foreach (var item in value)
            if ((copies.MoveNext() ? Compare(item, copies.Current, depth + 1) : " is not stored.") is { } rest) return rest;
        return copies.MoveNext() ? " is not stored." : null;
    }

    /// <summary>A private field may lead back to a parent.</summary>
    private bool IsVisited(object value) => value is not ValueType && !(_visited ??= new(ReferenceEqualityComparer.Instance)).Add(value);

    private static bool HasScalarKeys(IDictionary entries) => entries.Keys.Cast<object>().FirstOrDefault() is not { } key || ShapeOf(key).IsScalar;

    /// <summary>Returns the type of a collection's comparer, or null if that is the default one.</summary>
    private static Type? FindOwnComparer(object collection)
    {
        if (ShapeOf(collection).Comparer is not { } property || property.GetValue(collection) is not { } comparer) return null;

        // For equality, the default is ordinal. For an order, it follows the culture.
        var isDefault = (comparer.GetType() is { IsPublic: false, Namespace: "System.Collections.Generic", BaseType.IsGenericType: true } type
                && !type.Name.StartsWith("Delegate", StringComparison.Ordinal) && !type.Name.StartsWith("Comparison", StringComparison.Ordinal))
            || (comparer == StringComparer.Ordinal && property.PropertyType == typeof(IEqualityComparer<string>));
        return isDefault ? null : comparer.GetType();
    }

    private static string NameOf(Type type) => type.Name.Split('`')[0];

    private static Shape ShapeOf(object value) => Shapes.GetOrAdd(value.GetType(), static type => new Shape(type));

    /// <summary>How the values of a type are compared. Of the types of .NET, only scalars, tuples and collections are opened.</summary>
    private sealed class Shape
    {
        private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

        public Shape(Type type)
        {
            var isTuple = type.IsAssignableTo(typeof(ITuple)) || Is(type, typeof(KeyValuePair<,>));
            IsScalar = type.IsEnum || (IsOfPlatform(type) && !isTuple && type.IsAssignableTo(typeof(IComparable)));
            IsSequence = !IsScalar && type.IsAssignableTo(typeof(IEnumerable)) && !type.IsAssignableTo(typeof(JsonNode));
            IsHidden = IsOfPlatform(type) && !type.IsVisible;
            IsQuery = type.IsAssignableTo(typeof(IEnumerator)) || type.IsAssignableTo(typeof(IQueryable));
            HasCount = type.IsAssignableTo(typeof(ICollection))
                || Array.Exists(type.GetInterfaces(), one => Is(one, typeof(ICollection<>)) || Is(one, typeof(IReadOnlyCollection<>)));
            if (IsSequence) Comparer = Array.Find(type.GetProperties(), one => one.Name is "Comparer" or "KeyComparer" && IsOfPlatform(one.DeclaringType!));

            List<FieldInfo> fields = [];
            for (var owner = type; !IsScalar && owner is not null && (isTuple || !IsOfPlatform(owner)); owner = owner.BaseType)
                fields.AddRange(owner.GetFields(Declared).Where(field => IsData(field) && !IsIgnored(field) && !(IsSequence && IsBookkeeping(field))));
            Fields = [.. fields];
        }

        public bool IsScalar { get; }

        public bool IsSequence { get; }

        /// <summary>Whether no program can name the type, as with that of IPAddress.Loopback.</summary>
        public bool IsHidden { get; }

        /// <summary>Whether a sequence is an iterator of LINQ or of the compiler, or a query of a database.</summary>
        public bool IsQuery { get; }

        /// <summary>Whether a sequence is a collection. Any other may load its items, as the pages of an API do.</summary>
        public bool HasCount { get; }

        public PropertyInfo? Comparer { get; }

        public FieldInfo[] Fields { get; }

        private static bool Is(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;

        private static bool IsOfPlatform(Type type) => type.IsArray || $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

        /// <summary>The private fields of a collection hold its items, its capacity and its version.</summary>
        private static bool IsBookkeeping(FieldInfo field) => !field.IsPublic && !field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal);

        /// <summary>[JsonIgnore] on a property also stands for its field, such as _total for Total.</summary>
        private static bool IsIgnored(FieldInfo field)
        {
            var name = NameOf(field).TrimStart('_');
            return field.DeclaringType!.GetProperties(Declared).Where(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                .Append<MemberInfo>(field).Any(member => member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always });
        }
    }
}
