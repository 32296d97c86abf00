namespace AgentNet.Storage.Moving;

/// <summary>A store or a backup whose rows can be copied. Whatever its kind is, a value is a long, a string, an array of bytes or null.</summary>
internal interface IRowSource
{
    /// <summary>Where it is, for people. It contains no password.</summary>
    string Place { get; }

    /// <summary>Returns null also if there is no store.</summary>
    string? FindSetting(string name);

    /// <summary>Returns the tables of the store with their columns. Those of an earlier release may lack some.</summary>
    Dictionary<string, string[]> ReadTables();

    long Count(string table);

    /// <summary>Reads the rows one at a time. Unless the table changes, their order is usually the same each time.</summary>
    /// <param name="use">Must not keep the array, which is used again.</param>
    void Read(string table, string[] columns, Action<object?[]> use);

    /// <summary>Returns the last number that an entry of the journal has got, even if that entry was deleted. No other table generates numbers.</summary>
    long ReadJournalCounter();
}
