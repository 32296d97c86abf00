using System.ComponentModel.DataAnnotations;
using AgentNet.ReadyAgents.Code;

namespace AgentNet.ReadyAgents;

/// <summary>What the ready agents of a node may use: the configuration section "ReadyAgents".</summary>
public sealed class ReadyAgentsOptions
{
    public const string Section = "ReadyAgents";

    /// <summary>
    /// The folders whose documents agents may read, subfolders included. Links that lead out of them are refused. Empty by default. All tenants
    /// share a folder, unless its last part is {tenant}.
    /// </summary>
    public IList<string> ReadRoots { get; } = [];

    /// <summary>The folders in which agents may write reports, subfolders included. The last part of each may be {tenant}.</summary>
    public IList<string> WriteRoots { get; } = [];

    /// <summary>
    /// The folder of the search indexes; by default "indexes" in the data folder of the node. It must be on a local disk. Nodes on the
    /// same machine may share it; other machines have their own indexes.
    /// </summary>
    public string? IndexFolder { get; set; }

    /// <summary>The size up to which files are read. Larger ones are skipped, and listed as skipped.</summary>
    [Range(1, int.MaxValue)]
    public int MaxFileBytes { get; set; } = 16 << 20;

    /// <summary>The most files that a folder may have, subfolders included. A folder with more is refused.</summary>
    [Range(1, int.MaxValue)]
    public int MaxFiles { get; set; } = 100_000;

    /// <summary>
    /// The encoding of text files that are not Unicode and declare none, such as "windows-1250" or "gb18030". By default it is
    /// guessed, and files for which the guess is uncertain are skipped.
    /// </summary>
    public string? LegacyEncoding { get; set; }

    /// <summary>The limits for code that the capability run-code runs.</summary>
    public CodeOptions Code { get; } = new();

    internal string IndexFolderOf(AgentNetOptions node) => IndexFolder ?? Path.Combine(node.DataFolder, "indexes");
}
