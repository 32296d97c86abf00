namespace AgentNet.Common.Settings;

/// <summary>Finds where a setting was written, for error messages.</summary>
internal static class SettingPlace
{
    /// <summary>Returns "node.conf:3:5: " for a setting in a file, and "" for any other, which its name is enough to find.</summary>
    public static string Find(IConfiguration configuration, string path)
    {
        var source = (configuration as IConfigurationRoot)?.Providers.LastOrDefault(provider => provider.TryGet(path, out _) || provider.GetChildKeys([], path).Any());
        if (source is not FileConfigurationProvider { Source: { Path: { } name, FileProvider: { } files } } || files.GetFileInfo(name) is not { Exists: true } file) return "";

        using var reader = new StreamReader(file.CreateReadStream());
        var text = reader.ReadToEnd();
        return $"{file.Name}:{PositionIn(text, IndexOf(text, path.Split(':')))}: ";
    }

    public static string PositionIn(string text, int index)
    {
        var before = text[..index];
        return $"{before.Count(letter => letter == '\n') + 1}:{index - before.LastIndexOf('\n')}";
    }

    /// <summary>Finds nested names one after the other. In HOCON they may contain dashes.</summary>
    private static int IndexOf(string text, string[] names)
    {
        var (found, next) = (0, 0);
        foreach (var name in names)
        {
            for (var index = next; index < text.Length; index++)
            {
                var length = LengthAt(text, index, name);
                if (length == 0) continue;

                (found, next) = (index, index + length);
                break;
            }
        }

        return found;
    }

    private static int LengthAt(string text, int start, string name)
    {
        if (start > 0 && (char.IsLetterOrDigit(text[start - 1]) || text[start - 1] is '-' or '_')) return 0;

        var (index, matched) = (start, 0);
        for (; index < text.Length && matched < name.Length; index++)
        {
            if (char.ToUpperInvariant(text[index]) == char.ToUpperInvariant(name[matched])) matched++;
            else if (text[index] != '-' || matched == 0) return 0;
        }

        return matched == name.Length && (index == text.Length || !(char.IsLetterOrDigit(text[index]) || text[index] == '-')) ? index - start : 0;
    }
}
