using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>A job object: a process with all that it starts. Windows kills them when the job is closed, and so also when this node dies.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsJob : IDisposable
{
    // The values of winnt.h and wincon.h.
    private const int ExtendedLimitInformation = 9;
    private const uint AllowBreakaway = 0x800;
    private const uint KillOnClose = 0x2000;
    private const uint CtrlBreak = 1;

    private readonly SafeFileHandle _handle;
    private readonly int _processGroup;

    private WindowsJob(SafeFileHandle handle, int processGroup)
    {
        _handle = handle;
        _processGroup = processGroup;
    }

    /// <param name="process">The first process of a new process group. It is killed if it cannot join the job.</param>
    public static WindowsJob Create(Process process)
    {
        // Without AllowBreakaway, a program that asks for a process outside of the job could not start it at all.
        var limits = new ExtendedLimits { Basic = new BasicLimits { Flags = KillOnClose | AllowBreakaway } };
        var handle = CreateJobObjectW(attributes: 0, name: 0);
        if (!handle.IsInvalid
            && SetInformationJobObject(handle, ExtendedLimitInformation, in limits, Marshal.SizeOf<ExtendedLimits>())
            && AssignProcessToJobObject(handle, process.SafeHandle))
        {
            return new WindowsJob(handle, process.Id);
        }

        var refusal = new Win32Exception();
        handle.Dispose();
        process.Kill();
        throw refusal;
    }

    /// <summary>Sends Ctrl+Break to the processes. Returns false if this node has no console.</summary>
    public bool TrySendBreak() => GenerateConsoleCtrlEvent(CtrlBreak, _processGroup);

    public void Dispose() => _handle.Dispose();

    [DllImport("kernel32.dll", SetLastError = true)]
    private static extern SafeFileHandle CreateJobObjectW(nint attributes, nint name);

    [DllImport("kernel32.dll", SetLastError = true)]
    private static extern bool SetInformationJobObject(SafeFileHandle job, int kind, in ExtendedLimits limits, int length);

    [DllImport("kernel32.dll", SetLastError = true)]
    private static extern bool AssignProcessToJobObject(SafeFileHandle job, SafeProcessHandle process);

    [DllImport("kernel32.dll")]
    private static extern bool GenerateConsoleCtrlEvent(uint kind, int processGroup);

    /// <summary>JOBOBJECT_BASIC_LIMIT_INFORMATION.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct BasicLimits
    {
        public long ProcessTime, JobTime;
        public uint Flags;
        public nuint MinWorkingSet, MaxWorkingSet;
        public uint MaxProcesses;
        public nuint Affinity;
        public uint PriorityClass, SchedulingClass;
    }

    /// <summary>JOBOBJECT_EXTENDED_LIMIT_INFORMATION.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct ExtendedLimits
    {
        public BasicLimits Basic;
        public ulong Reads, Writes, OtherOperations, BytesRead, BytesWritten, OtherBytes;
        public nuint MaxProcessMemory, MaxJobMemory, PeakProcessMemory, PeakJobMemory;
    }
}
