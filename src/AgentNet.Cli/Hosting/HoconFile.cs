using Akka.Configuration;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Hosting;

/// <summary>
/// A HOCON file as a source of .NET configuration: agentnet.tasks.max-open becomes AgentNet:Tasks:MaxOpen. Settings below
/// "akka" keep their names, and configure the actor system.
/// </summary>
internal sealed class HoconFile(FileConfigurationSource source) : FileConfigurationProvider(source)
{
    /// <summary>The names of the top-level sections, except those that only hold values for substitutions.</summary>
    public IReadOnlyList<string> Sections { get; private set; } = [];

    public override void Load(Stream stream)
    {
        var path = Source.FileProvider!.GetFileInfo(Source.Path!).PhysicalPath!;
        var text = HoconText.Read(path);
        if (ConfigurationFactory.ParseString(text).Root is not { } root) return;

        Add([], root);
        if (root.IsObject()) Sections = [.. root.GetObject().Items.Where(item => item.Value.IsObject()).Select(item => item.Key).Except(HoconText.FindReferenced(text))];
    }

    private void Add(string[] place, HoconValue value)
    {
        if (value.IsObject())
        {
            foreach (var (name, item) in value.GetObject().Items) Add([.. place, name], item);
        }
        else if (value.IsArray())
        {
            var index = 0;
            foreach (var item in value.GetArray()) Add([.. place, $"{index++}"], item);
        }
        else if (place.Length > 0)
        {
            Data[KeyOf(place)] = value.GetString();
        }
    }

    private static string KeyOf(string[] place)
    {
        if (place[0] == "akka") return ConfigurationPath.Combine(place);

        // The names of a model's headers and fields go to its server.
        var names = Array.ConvertAll(place, name => name.Replace("-", ""));
        var isSent = Array.ConvertAll(names, name => name.ToLowerInvariant()) is ["models", _, "headers" or "extrafields", ..];
        return ConfigurationPath.Combine(isSent ? [.. names[..3], .. place[3..]] : names);
    }

    internal sealed class Definition : FileConfigurationSource
    {
        public override IConfigurationProvider Build(IConfigurationBuilder builder)
        {
            EnsureDefaults(builder);
            return new HoconFile(this);
        }
    }
}
