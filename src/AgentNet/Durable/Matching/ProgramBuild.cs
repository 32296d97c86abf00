using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using System.Text;

namespace AgentNet.Durable.Matching;

/// <summary>Identifies the code of this process. A method that takes another way in the same build has not been updated.</summary>
internal static class ProgramBuild
{
    /// <summary>Stands for the releases that stored no build.</summary>
    public const uint Unknown = 0;

    private static readonly Lazy<string> Modules = new(ReadModules);

    /// <summary>Returns a number that changes with any library of the program, and with its version.</summary>
    public static uint Identify(string version) =>
        BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{version} {Modules.Value}")));

    /// <summary>Reads the files, since the libraries that are loaded differ from moment to moment. A program in a single file has only its length.</summary>
    private static string ReadModules()
    {
        var libraries = (AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "").Split(Path.PathSeparator)
            .Where(file => file.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal)).Select(ReadModuleId).Order().ToList();
        var length = libraries.Count == 0 && File.Exists(Environment.ProcessPath) ? new FileInfo(Environment.ProcessPath).Length : 0;
        return $"{Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId} {length} {string.Join(' ', libraries)}";
    }

    private static Guid ReadModuleId(string file)
    {
        try
        {
            using var library = new PEReader(File.OpenRead(file));
            var metadata = library.GetMetadataReader();
            return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidOperationException)
        {
            return Guid.Empty;
        }
    }
}
