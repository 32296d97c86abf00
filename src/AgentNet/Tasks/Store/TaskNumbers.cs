using AgentNet.Storage;

namespace AgentNet.Tasks.Store;

/// <summary>The numbers of tasks from <see cref="Start"/> to just before <see cref="End"/>.</summary>
internal readonly record struct TaskNumbers(long Start, long End)
{
    public static TaskNumbers All { get; } = new(0, 1L << 62);

    public static TaskNumbers OfBlocks(long first, long last) => new(first * TaskIndexStore.BlockSize, (last + 1) * TaskIndexStore.BlockSize);

    /// <summary>Joins neighbouring blocks of the <see cref="TaskIndexStore"/>, which must be in their order.</summary>
    public static IEnumerable<TaskNumbers> OfBlocks(IEnumerable<long> blocks) =>
        blocks.Index().GroupBy(block => block.Item - block.Index, block => block.Item).Select(run => OfBlocks(run.First(), run.Last()));

    public IQueryable<TaskRow> Filter(IQueryable<TaskRow> rows)
    {
        var (start, end) = this;
        return this == All ? rows : rows.Where(row => row.Number >= start && row.Number < end);
    }
}
