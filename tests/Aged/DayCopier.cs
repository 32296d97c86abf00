using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AgentNet.Messages;
using AgentNet.Tasks.Store;
using Google.Protobuf;

namespace Aged;

/// <summary>
/// Makes many days of the one that a node has done. A row is copied if a text in it names the day or has a generated id. Its copies get other names,
/// ids, numbers and times, whatever its table is. Only the first day keeps its names, so requests use that one.
/// </summary>
internal sealed partial class DayCopier
{
    /// <summary>The age of the first day, which is within the retention.</summary>
    public static readonly TimeSpan Age = TimeSpan.FromDays(28);

    // These do not grow with the days.
    private static readonly string[] Fixed = ["settings", "descriptors", "nodes", "node_certificates", "payload_owners", "state"];

    // A node builds these from other tables.
    private static readonly string[] Derived = ["task_terms", "task_counts", "journal_index"];

    // All their rows are copied.
    private static readonly string[] Logs = ["audit", "audit_tasks"];

    private readonly List<Table> _tables;
    private readonly (long From, long To) _period;
    private readonly HashSet<string> _ids;
    private readonly int[] _idLengths;
    private readonly long _tasksOfDay;
    private readonly long _lastCounter;

    public DayCopier(List<Table> tables, DateTimeOffset began)
    {
        _tables = tables;
        _period = (began.ToUnixTimeMilliseconds(), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var texts = tables.Where(table => !Fixed.Contains(table.Name)).SelectMany(table => table.Rows).SelectMany(row => row.OfType<string>());
        _ids = [.. texts.SelectMany(text => HexId().Matches(text)).Select(id => id.Value)];
        _idLengths = [.. _ids.Select(id => id.Length).Distinct().OrderDescending()];

        // With whole blocks, a search reads as many tasks of the last day in both stores.
        _tasksOfDay = ((LastCounterOf(tables.Single(table => table.Name == "tasks")) / TaskIndexStore.BlockSize) + 1) * TaskIndexStore.BlockSize;
        _lastCounter = tables.Max(LastCounterOf);
    }

    public HashSet<string> Failures { get; } = [];

    public async Task FillAsync(IStore store, int days)
    {
        foreach (var table in _tables.Where(table => table.Rows.Count > 0))
        {
            if (Derived.Contains(table.Name)) await store.ReplaceRowsAsync(table, []);
            else if (table.Name == "settings") await store.ReplaceRowsAsync(table, GetSettings(table, days));
            else if (!Fixed.Contains(table.Name)) await store.ReplaceRowsAsync(table, Copy(table, days));
        }
    }

    private static long LastCounterOf(Table table) =>
        table.Counter is null ? 0 : table.Rows.Select(row => (long)row[table.Columns.IndexOf(table.Counter)]).DefaultIfEmpty().Max();

    /// <summary>The index of tasks must be built again. The table of conversations is copied, and so has followed the journal up to the last day.</summary>
    private IEnumerable<object[]> GetSettings(Table table, int days) =>
        [.. table.Rows.Where(row => row[0] is not (TaskIndexStore.TurnSetting or "listed-entry")), ["listed-entry", $"{(days - 1) * _lastCounter}"]];

    private IEnumerable<object[]> Copy(Table table, int days)
    {
        var rows = table.Rows.ConvertAll(row => (Values: row, Names: table.Columns.Zip(row, FindNames).ToList()));
        var daily = rows.ToLookup(row => Logs.Contains(table.Name) || row.Values.Where((value, index) => value is string && row.Names[index].Count > 0).Any());

        // A day is too short for a conversation to have a snapshot.
        if (!daily.Contains(true) && table.Name != "snapshot")
            Failures.Add($"the table {table.Name}: none of its rows can be copied. Name it in DayCopier.cs.");

        foreach (var row in daily[false]) yield return row.Values;
        for (var day = 0; day < days; day++)
        {
            var age = (long)Age.TotalMilliseconds * (days - 1 - day) / (days - 1);
            foreach (var (values, names) in daily[true])
            {
                var copy = new object[values.Length];
                for (var index = 0; index < copy.Length; index++)
                {
                    var column = table.Columns[index];
                    copy[index] = (table.Name, column, Rename(values[index], names[index], day)) switch
                    {
                        ("tasks", "info", byte[] info) => Move(TaskInfo.Parser.ParseFrom(info), day * _tasksOfDay, age).ToByteArray(),
                        ("tasks", "number", long) or (_, "task_number", long) => (long)values[index] + (day * _tasksOfDay),
                        (_, _, long number) => column == table.Counter ? number + (day * _lastCounter) : MoveTime(number, age),
                        (_, _, var other) => other,
                    };
                }

                yield return copy;
            }
        }
    }

    private TaskInfo Move(TaskInfo task, long numbers, long age)
    {
        task.Number += numbers;
        if (task.RootNumber > 0) task.RootNumber += numbers;
        for (var index = 0; index < task.TreeNumbers.Count; index++) task.TreeNumbers[index] += numbers;
        (task.SubmittedAt, task.EndedAt) = (MoveTime(task.SubmittedAt, age), MoveTime(task.EndedAt, age));
        return task;
    }

    /// <summary>Takes a number for a time if it lies in the period of the day, as milliseconds since 1970 or as ticks.</summary>
    private long MoveTime(long number, long age)
    {
        if (number >= _period.From && number <= _period.To) return number - age;

        var ofTicks = (number - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMillisecond;
        return ofTicks >= _period.From && ofTicks <= _period.To ? number - (age * TimeSpan.TicksPerMillisecond) : number;
    }

    /// <summary>Returns where the names of the day and the generated ids in a value end.</summary>
    private List<int> FindNames(string column, object value)
    {
        // Other bytes are copied as they are, since they may have a checksum.
        var text = (column, value) is ("info", byte[] bytes) ? Encoding.Latin1.GetString(bytes) : value as string ?? "";
        var ends = Regex.Matches(text, Day.Name).Select(name => name.Index + name.Length).ToList();

        // In a message of Protobuf, the bytes around an id can look like digits too.
        foreach (Match digits in HexId().Matches(text))
        {
            for (var start = digits.Index; start < digits.Index + digits.Length; start++)
            {
                var length = Array.Find(_idLengths, length => start + length <= text.Length && _ids.Contains(text.Substring(start, length)));
                if (length == 0) continue;

                ends.Add(start + length);
                start += length - 1;
            }
        }

        return ends;
    }

    /// <summary>Adds the day to the last three digits of each name, whose length stays the same.</summary>
    private static object Rename(object value, List<int> ends, int day)
    {
        if (ends.Count == 0) return value;

        var text = (value is byte[] bytes ? Encoding.Latin1.GetString(bytes) : (string)value).ToCharArray();
        foreach (var end in ends)
        {
            var digits = text.AsSpan(end - 3, 3);
            ((int.Parse(digits, NumberStyles.HexNumber) + day) % 0x1000).TryFormat(digits, out _, "x3");
        }

        return value is string ? new string(text) : Encoding.Latin1.GetBytes(text);
    }

    [GeneratedRegex("[0-9a-f]{20,}")]
    private static partial Regex HexId();
}
