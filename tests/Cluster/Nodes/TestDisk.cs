using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A small disk in a file. When its power fails, it loses everything that was not synced, as a real one does.</summary>
internal sealed class TestDisk : IDisposable
{
    // EXT4_IOC_SHUTDOWN, and its flag for writing nothing more, not even the journal of the file system.
    private const nuint Shutdown = 0x8004587D;
    private const uint WithoutLog = 2;

    private readonly string _folder;
    private readonly string _image;
    private readonly List<string> _fillings = [];

    private TestDisk(string folder) => (_folder, _image) = (folder, $"{folder}.disk");

    /// <summary>Moves a folder to a disk of its own, which is then found at the same path.</summary>
    /// <exception cref="StoryLeftOutException">This machine does not allow that.</exception>
    public static TestDisk Create(string folder, int megabytes)
    {
        if (!Environment.IsPrivilegedProcess) throw new StoryLeftOutException("it needs root, which can mount disks");

        var disk = new TestDisk(folder);
        if (Run("mkfs.ext4", "-q", "-m", "0", "-d", folder, disk._image, $"{megabytes}M") is { } problem) throw new StoryFailedException(problem);
        if (disk.Mount() is { } refusal) throw new StoryLeftOutException($"this machine mounts no disks: {refusal}");
        return disk;
    }

    /// <summary>Fails all writes from now on. Those that were not synced are lost.</summary>
    public void FailPower()
    {
        using var root = OpenFolder(_folder, 0);
        if (Control(root, Shutdown, WithoutLog) != 0) throw new StoryFailedException($"The power of {_folder} does not fail: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Starts the disk again after a power failure. No process may use it.</summary>
    public void Restart()
    {
        Unmount();
        if (Mount() is { } problem) throw new StoryFailedException(problem);
    }

    /// <summary>Fills the disk, except for at most so many megabytes.</summary>
    public void Fill(int leave = 0)
    {
        var size = Math.Max(0, new DriveInfo(_folder).AvailableFreeSpace - ((leave + 1L) << 20));
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, PreallocationSize = size, BufferSize = 0 };
        using var file = new FileStream(Path.Combine(_folder, $"filling-{_fillings.Count}"), options);
        _fillings.Add(file.Name);
        if (leave > 0) return;

        file.Position = size;
        try
        {
            for (var block = new byte[4096]; ;) file.Write(block);
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    /// <summary>Makes the space free again that <see cref="Fill"/> has taken.</summary>
    public void Free() => _fillings.ForEach(File.Delete);

    public void Dispose() => Unmount();

    private string? Mount() => Run("mount", "-o", "loop", _image, _folder);

    private void Unmount()
    {
        if (Run("umount", _folder) is { } problem) throw new StoryFailedException(problem);
    }

    /// <summary>Returns why a program failed; null if it did not.</summary>
    private static string? Run(string program, params string[] arguments) =>
        ProcessResult.Run(program, arguments) is { ExitCode: not 0 } failed ? $"{program}: {failed.Errors.Trim()}" : null;

    // .NET opens no folders.
    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern SafeFileHandle OpenFolder(string path, int flags);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, nuint request, in uint flags);
}
