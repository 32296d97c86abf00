using System.Buffers.Binary;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using AgentNet.Common.Compatibility;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Testing.Runtime;

/// <summary>
/// Finds the defaults of the tested program, whose files the build copies beside the tests. A release that the program names
/// in code is read from its IL, since running its Main could migrate a database or send mail.
/// </summary>
internal static class ProgramDefaults
{
    private const string ProgramSuffix = ".runtimeconfig.json";
    private const string Advice = $"Set Settings[\"{DefaultSettings.Key}\"] in the TestNetworkOptions.";
    private const int InstructionBytes = 5;

    /// <summary>The methods whose second parameter may be the defaults, with the number of their parameters in that case.</summary>
    private static readonly (string Type, string Method, int Parameters)[] Methods =
    [
        (nameof(AgentNetHosting), nameof(AgentNetHosting.AddAgentNet), 3),
        ("GatewayHosting", nameof(AgentNetHosting.AddAgentNet), 3),
        (nameof(AgentNetClient), nameof(AgentNetClient.JoinAsync), 5),
    ];

    /// <summary>Only the tests of this library set it, since they test no program.</summary>
    public static string OfTestedProgram { get => field ??= Find(AppContext.BaseDirectory); set; }

    /// <exception cref="TestNetworkException">The programs in the folder name different defaults, or compute them.</exception>
    public static string Find(string folder)
    {
        var settings = new ConfigurationBuilder().SetBasePath(folder).AddJsonFile("appsettings.json", optional: true).Build();
        if (settings[DefaultSettings.Key] is { } configured) return configured;

        var named = (
            from file in Directory.GetFiles(folder, $"*{ProgramSuffix}").Order(StringComparer.Ordinal)
            let program = $"{file[..^ProgramSuffix.Length]}.dll"
            where File.Exists(program)
            from release in Read(program)
            select (Program: Path.GetFileNameWithoutExtension(program), Release: release)).Distinct().ToList();
        if (named.Find(one => one.Release is null).Program is { } computing)
            throw new TestNetworkException($"{computing} does not name its defaults with a constant, so tests cannot read them. {Advice}");
        if (named.DistinctBy(one => one.Release).Count() > 1)
        {
            var all = string.Join(", ", named.Select(one => $"{one.Program} {one.Release}"));
            throw new TestNetworkException($"The tested programs name different defaults: {all}. {Advice}");
        }

        return named.FirstOrDefault().Release ?? DefaultSettings.First;
    }

    /// <summary>Returns the release of each call that names defaults, or null if it is no constant.</summary>
    private static List<string?> Read(string program)
    {
        using var file = new PEReader(File.OpenRead(program));
        if (!file.HasMetadata) return [];

        // A test project is a program too, and may start nodes with any defaults.
        var metadata = file.GetMetadataReader();
        var testing = typeof(TestNetwork).Assembly.GetName().Name;
        if (metadata.AssemblyReferences.Any(used => metadata.GetString(metadata.GetAssemblyReference(used).Name) == testing)) return [];

        var targets = metadata.MemberReferences.Where(member => TakesDefaults(metadata, member))
            .Select(member => MetadataTokens.GetToken(member)).ToList();
        if (targets.Count == 0) return [];

        return
        [
            .. from method in metadata.MethodDefinitions
               let address = metadata.GetMethodDefinition(method).RelativeVirtualAddress
               where address != 0
               from release in ReadCalls(metadata, file.GetMethodBody(address).GetILBytes()!, targets)
               select release,
        ];
    }

    private static bool TakesDefaults(MetadataReader metadata, MemberReferenceHandle handle)
    {
        var member = metadata.GetMemberReference(handle);
        if (member.Parent.Kind != HandleKind.TypeReference || member.GetKind() != MemberReferenceKind.Method) return false;

        var type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent);
        var signature = metadata.GetBlobReader(member.Signature);
        return metadata.GetString(type.Namespace) == nameof(AgentNet) && !signature.ReadSignatureHeader().IsGeneric
            && Methods.Contains((metadata.GetString(type.Name), metadata.GetString(member.Name), signature.ReadCompressedInteger()));
    }

    /// <summary>
    /// Returns the release that a method loads as a string before each call, or null unless there is exactly one. An opcode
    /// with a valid token is unlikely to occur inside other instructions, so those are not decoded.
    /// </summary>
    private static IEnumerable<string?> ReadCalls(MetadataReader metadata, byte[] code, List<int> targets)
    {
        var loaded = new HashSet<string>();
        for (var index = 0; index + InstructionBytes <= code.Length; index++)
        {
            var operation = (ILOpCode)code[index];
            var token = BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(index + 1));
            if (operation == ILOpCode.Ldstr && ReadString(metadata, token) is var text && DefaultSettings.IsKnown(text)) loaded.Add(text);
            else if (operation == ILOpCode.Call && targets.Contains(token)) yield return loaded.Count == 1 ? loaded.Single() : null;
        }
    }

    private static string? ReadString(MetadataReader metadata, int token)
    {
        if (token >>> 24 != (int)HandleKind.UserString) return null;

        try
        {
            return metadata.GetUserString(MetadataTokens.UserStringHandle(token));
        }
        catch (BadImageFormatException)
        {
            // The bytes belong to other instructions.
            return null;
        }
    }
}
