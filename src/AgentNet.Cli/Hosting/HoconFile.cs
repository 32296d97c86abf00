using AgentNet.Common.Compatibility;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Hosting;

/// <summary>A HOCON file as a source of .NET configuration.</summary>
internal sealed class HoconFile(HoconFile.Definition source) : FileConfigurationProvider(source)
{
    /// <summary>The names of the top-level sections, except those that only hold values for substitutions.</summary>
    public IReadOnlyList<string> Sections { get; private set; } = [];

    private Definition File => (Definition)Source;

    /// <summary>
    /// Reads the files again if the defaults of 0.4 apply, which any later source may choose. Up to 0.3, "my-worker" names the worker "myworker", and
    /// scripts, URLs and stored threads rely on such names.
    /// </summary>
    public static void ApplyDefaults(IConfigurationRoot configuration)
    {
        if (!Change.HoconKeepsHyphens.IsIn(configuration[DefaultSettings.Key])) return;

        foreach (var provider in configuration.Providers.OfType<HoconFile>().Where(provider => !provider.File.KeepsNames))
        {
            provider.File.KeepsNames = true;
            provider.Load();
        }
    }

    public override void Load(Stream stream)
    {
        Data.Clear();
        var path = Source.FileProvider!.GetFileInfo(Source.Path!).PhysicalPath!;
        var text = HoconText.Read(path);
        if (ConfigurationFactory.ParseString(text).Root is not { } root) return;

        Add([], root);
        if (root.IsObject())
            Sections = [.. root.GetObject().Items.Where(item => item.Value.IsObject()).Select(item => item.Key).Except(HoconText.FindReferenced(text))];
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
            Data[HoconKeys.Of(place, File.KeepsNames)] = value.GetString();
        }
    }

    internal sealed class Definition : FileConfigurationSource
    {
        public bool KeepsNames { get; set; }

        public override IConfigurationProvider Build(IConfigurationBuilder builder)
        {
            EnsureDefaults(builder);
            return new HoconFile(this);
        }
    }
}
