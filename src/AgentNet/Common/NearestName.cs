namespace AgentNet.Common;

/// <summary>Guesses what a misspelt name was meant to be.</summary>
internal static class NearestName
{
    /// <summary>Returns "; did you mean 'x'?" if a known name is similar, or else the known names, unless there are too many.</summary>
    public static string Suggest(string name, IReadOnlyCollection<string> known)
    {
        if (known.Count == 0 || name.Length > 100) return "";

        var nearest = known.MinBy(DistanceTo)!;
        if (DistanceTo(nearest) <= Math.Max(2, name.Length / 3)) return $"; did you mean '{nearest}'?";
        return known.Count <= 20 ? $"; use one of {string.Join(", ", known.Order(StringComparer.Ordinal))}" : "";

        int DistanceTo(string candidate) => Distance(name.ToUpperInvariant(), candidate.ToUpperInvariant());
    }

    /// <summary>Adds a full stop to a text, unless it ends with a question such as a suggestion.</summary>
    public static string EndSentence(string text) => text.EndsWith('?') ? text : $"{text.TrimEnd('.')}.";

    /// <summary>Whether a name is most likely a known one with a typing error.</summary>
    public static bool IsNear(string name, string known) =>
        Math.Abs(name.Length - known.Length) <= 2 && Distance(name.ToUpperInvariant(), known.ToUpperInvariant()) <= (known.Length < 8 ? 1 : 2);

    /// <summary>The number of letters to insert, delete, replace or swap.</summary>
    private static int Distance(string left, string right)
    {
        var distance = new int[left.Length + 1, right.Length + 1];
        for (var i = 0; i <= left.Length; i++)
        {
            for (var j = 0; j <= right.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    distance[i, j] = i + j;
                    continue;
                }

                var replaced = distance[i - 1, j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1);
                distance[i, j] = Math.Min(Math.Min(distance[i - 1, j], distance[i, j - 1]) + 1, replaced);
                if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1])
                    distance[i, j] = Math.Min(distance[i, j], distance[i - 2, j - 2] + 1);
            }
        }

        return distance[left.Length, right.Length];
    }
}
