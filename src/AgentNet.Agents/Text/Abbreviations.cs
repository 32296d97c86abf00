using System.Collections.Frozen;
using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Text;

/// <summary>Recognizes full stops that do not end a sentence: after abbreviations, initials and, in German, ordinal numbers.</summary>
internal static class Abbreviations
{
    // No function word is longer.
    private const int MaxFunctionWord = 12;

    // A number with more digits is a year or an amount.
    private const int MaxOrdinalDigits = 3;

    // They never end a sentence, since a name or number follows. Case matters: "Ms." is a title, "ms." a unit.
    private static readonly FrozenSet<string> Titles = SetOf("""
        Mr Mrs Ms Dr Prof St Gen Sen Rep Gov Capt Col Lt Sgt Rev Hon Hr Fr Dipl Ing Mag Mme Mlle Sra Dra
        Nr No Vol vol Fig fig Abb Abs Art Kap Eq eq Sec Ch ch cf vgl pp Bd Tel tel vs ca approx
        """);

    private static readonly FrozenSet<string> Others = SetOf("""
        etc e.g i.e al Inc Ltd Co Corp Jr Sr dept est ed eds max min
        Jan Feb Mar Apr Jun Jul Aug Sep Sept Oct Okt Nov Dec Dez
        bzw usw z.B d.h u.a evtl exkl ggf inkl geb gem lt Mio Mrd mtl sog Std Str zzgl Jh Aufl
        """);

    private static readonly FrozenSet<string> Months = SetOf("""
        Januar Jänner Februar März April Mai Juni Juli August September Oktober November Dezember Jan Feb Mrz Apr Jun Jul Aug Sep Sept Okt Nov Dez
        """);

    private static readonly FrozenSet<string> BeforeOrdinals = SetOf("""
        am Am vom Vom zum Zum im Im ab Ab bis Bis seit Seit der Der die Die das Das dem den Den des beim Beim zur Zur jeder jede jedes und oder
        """);

    /// <summary>Whether the full stop belongs to the word before it.</summary>
    /// <param name="start">The beginning of the sentence.</param>
    /// <param name="next">The beginning of the word after the full stop.</param>
    public static bool EndWith(string text, int start, int stop, int next)
    {
        var from = stop;
        while (from > start && (char.IsLetter(text[from - 1]) || text[from - 1] == '.')) from--;
        if (from == stop) return IsOrdinal(text, start, stop, next);

        var word = text.AsSpan(from, stop - from);
        if (Contains(Titles, word)) return true;

        // "in the U.S. They left", but "the U.S. Army".
        return (IsInitials(word) || Contains(Others, word)) && !IsFunctionWord(WordAt(text, next));
    }

    /// <summary>Whether the full stop follows an ordinal number, as in "am 14. Oktober", "im 3. Stock" and "14. 10. 2026", or the number of a list item.</summary>
    private static bool IsOrdinal(string text, int start, int stop, int next)
    {
        var from = stop;
        while (from > start && char.IsAsciiDigit(text[from - 1])) from--;
        if (stop - from is 0 or > MaxOrdinalDigits) return false;
        if (from == start || char.IsAsciiDigit(text[next]) || Contains(Months, WordAt(text, next))) return true;

        var end = from;
        while (end > start && text[end - 1] == ' ') end--;
        var before = end;
        while (before > start && char.IsLetter(text[before - 1])) before--;
        return Contains(BeforeOrdinals, text.AsSpan(before, end - before));
    }

    // "B", "U.S", and the "z" of "z. B."
    private static bool IsInitials(ReadOnlySpan<char> word)
    {
        for (var i = 0; i < word.Length; i++)
            if (char.IsLetter(word[i]) != (i % 2 == 0)) return false;
        return true;
    }

    private static bool IsFunctionWord(ReadOnlySpan<char> word) => word.Length is > 1 and <= MaxFunctionWord && StopWords.InAnyLanguage(word.ToString().ToLowerInvariant());

    private static ReadOnlySpan<char> WordAt(string text, int start)
    {
        var end = start;
        while (end < text.Length && end - start <= MaxFunctionWord && char.IsLetter(text[end])) end++;
        return text.AsSpan(start, end - start);
    }

    private static bool Contains(FrozenSet<string> words, ReadOnlySpan<char> word) => words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(word);

    private static FrozenSet<string> SetOf(string words) => words.Split((char[])[' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
