using AgentNet.Tenants;
using Microsoft.Win32.SafeHandles;

namespace AgentNet.ReadyAgents.Files;

/// <summary>
/// Decides which files agents may read and write for the current tenant. Links are resolved first. A path outside the allowed folders is
/// refused with a <see cref="PermanentTaskException"/> that names them.
/// </summary>
internal sealed class FolderAccess(ReadyAgentsOptions options, AgentNetOptions node)
{
    private readonly FolderRoots _readable = new(options.ReadRoots, nameof(options.ReadRoots));
    private readonly FolderRoots _writable = new(options.WriteRoots, nameof(options.WriteRoots));

    // The data folder contains the tasks of other users. Besides, SQLite loses its locks when the same process opens and closes a database as a plain file.
    private readonly string[] _private = [CanonicalPath.Of(node.DataFolder), CanonicalPath.Of(options.IndexFolderOf(node))];

    /// <summary>Returns the path without links, if it may be read.</summary>
    public string ToRead(string path)
    {
        var canonical = CanonicalPath.Of(path);
        return MayRead(canonical) ? canonical : throw Refused(path, canonical, "read", _readable);
    }

    /// <summary>Returns the path without links of a file below a folder. A name that leads out of the folder is refused.</summary>
    public string ToRead(string folder, string name)
    {
        var canonical = ToRead(folder);
        var path = Path.Combine(canonical, name);
        return name.Contains('\0') || CanonicalPath.IsWithin(Path.GetFullPath(path), canonical)
            ? ToRead(path)
            : throw new PermanentTaskException("path-refused", $"'{name}' leads out of '{folder}'. Name a file below that folder.");
    }

    public string ToWrite(string path)
    {
        var canonical = CanonicalPath.Of(path);
        return Allows(_writable, grant => grant.Write, canonical) ? canonical : throw Refused(path, canonical, "write", _writable);
    }

    /// <summary>Whether the path is in the node's own data or belongs to another tenant. Agents may not use it, even if a root contains it.</summary>
    public bool IsPrivate(string canonical) => IsWithin(canonical, _private) || IsOfOtherTenant(canonical);

    /// <summary>Opens a file. On Linux it then checks again, in case a link has replaced the file since its path was resolved.</summary>
    public SafeFileHandle Open(string canonical)
    {
        var handle = File.OpenHandle(canonical, share: FileShare.ReadWrite | FileShare.Delete, options: FileOptions.SequentialScan);
        var opened = OperatingSystem.IsLinux() ? new FileInfo($"/proc/self/fd/{handle.DangerousGetHandle()}").LinkTarget : null;
        if (opened is null || MayRead(opened)) return handle;

        handle.Dispose();
        throw Refused(canonical, opened, "read", _readable);
    }

    private bool MayRead(string canonical) => Allows(_readable, grant => grant.Read, canonical);

    private bool Allows(FolderRoots roots, Func<FileGrant, IEnumerable<string>> granted, string canonical)
    {
        // A grant opens the folders of a user of this machine, and is not meant for customers.
        var tenant = Tenant.Current.Name;
        var grants = tenant == "" ? FileGrant.FindAll(node.DataFolder) : [];
        return !IsPrivate(canonical) && IsWithin(canonical, roots.For(tenant).Concat(grants.SelectMany(granted).Select(CanonicalPath.Of)));
    }

    private bool IsOfOtherTenant(string canonical) => Tenant.Current.Name is not "" and var tenant
        && IsWithin(canonical, _readable.TenantParents.Concat(_writable.TenantParents))
        && !IsWithin(canonical, _readable.OwnOf(tenant).Concat(_writable.OwnOf(tenant)));

    private static bool IsWithin(string canonical, IEnumerable<string> folders) => folders.Any(folder => CanonicalPath.IsWithin(canonical, folder));

    private PermanentTaskException Refused(string path, string canonical, string use, FolderRoots roots)
    {
        var allowed = string.Join(", ", roots.For(Tenant.Current.Name));
        var place = canonical == path ? $"'{path}'" : $"'{path}' leads to '{canonical}', which";
        return new PermanentTaskException("path-refused", IsWithin(canonical, _private)
            ? $"{place} is in the data folder of the node. Keep documents and reports elsewhere."
            : $"{place} is outside the folders this node may {use} ({(allowed == "" ? "no folder" : allowed)}). "
                + $"Add the folder to the setting ReadyAgents:{roots.Setting}.");
    }
}
