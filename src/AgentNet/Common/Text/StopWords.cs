using System.Collections.Frozen;

namespace AgentNet.Common.Text;

/// <summary>The function words of a language, such as "the" and "of": they say nothing about a text's subject, and much about its language.</summary>
internal sealed class StopWords
{
    public static readonly StopWords English = new("""
        a about above after again against all also am an and any are as at be because been before being below between both but by can cannot
        could did do does doing down during each either else ever every few for from further had has have having he her here hers herself him
        himself his how however i if in into is it its itself just let like many may me might more most much must my myself neither no nor not
        now of off on once one only or other our ours ourselves out over own per rather same shall she should since so some still such than
        that the their theirs them themselves then there these they this those though through thus to too under until unless up upon us very
        was we were what when where whether which while who whom whose why will with within without would yet you your yours yourself
        get look looks want wants
        """);

    public static readonly StopWords German = new("""
        aber alle allem allen aller alles als also am an ander andere anderem anderen anderer anderes auch auf aus bei beim bin bis bist da
        damit dann das dass daß dem den denn der des dessen deren dich die dies diese diesem diesen dieser dieses dir doch dort du durch ein
        eine einem einen einer eines einige er es etwas euch für gegen gibt hab habe haben hat hatte hätte hier hin hinter ich ihm ihn ihnen
        ihr ihre ihrem ihren ihrer im in indem ins ist jede jedem jeden jeder jedes jene kann kein keine keinem keinen keiner können könnte
        machen man mehr mein meine mich mir mit muss musste nach nicht nichts noch nun nur ob oder ohne sehr sein seine seinem seinen seiner
        selbst sich sie sind so solche soll sollte sondern sonst über um und uns unser unter viel vom von vor während war waren was weil
        welche welcher wenn wer werde werden wie wieder will wir wird wirst wo wurde wurden würde zu zum zur zwar zwischen
        seit soll sollen welchem welchen bekomme bekommt wann warum wieso weshalb wem wen wessen wohin woher welches viele statt
        """);

    public static readonly StopWords French = new("""
        ai alors au aucun aussi autre aux avant avec avoir bon car ce cela ces cette ceux chaque comme comment dans de des deux donc dont du
        elle elles en encore entre est et eux fait il ils je la le les leur leurs lui ma mais me même mes mon ne ni nos notre nous on ont ou
        où par pas peu peut plus pour pourquoi qu quand que quel quelle qui sa sans se ses si sien son sont sous sur ta tandis tel tes toi
        ton tous tout toute trop très tu un une vos votre vous à été être
        """);

    public static readonly StopWords Spanish = new("""
        a al algo algunos ante antes como con contra cual cuando de del desde donde durante e el ella ellas ellos en entre era es esa ese eso
        esta estaba estado estas este esto estos está están fue ha hasta hay la las le les lo los me mi mucho muy más ni no nos o os otra
        otro para pero poco por porque que quien qué se sea ser si sin sobre son su sus también tan te tiene todo todos tu un una uno unos y
        ya yo él
        """);

    private static readonly StopWords[] Known = [English, German, French, Spanish];

    private readonly FrozenSet<string> _words;
    private readonly FrozenSet<string> _terms;

    private StopWords(string words)
    {
        _words = words.Split((char[])[' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
        _terms = _words.SelectMany(Words.Terms).ToFrozenSet(StringComparer.Ordinal);
    }

    /// <summary>Returns the stop words of the language that a text begins in, or the English ones if the language is unknown.</summary>
    public static StopWords For(string text)
    {
        var beginning = Words.In(text).Take(2_000).Select(word => Words.Lower(text, word)).ToList();
        return Known.MaxBy(language => beginning.Count(language._words.Contains))!;
    }

    /// <summary>Whether a word in lower case belongs to any of these languages' lists.</summary>
    public static bool InAnyLanguage(string lower) => Known.Any(language => language._words.Contains(lower));

    /// <summary>Whether a term is a stop word. Single letters and digits count too, and so do terms in hiragana, in which Japanese writes its particles and endings.</summary>
    public bool Contains(string term) => (term.Length == 1 && term[0] < 128) || _terms.Contains(term) || IsHiragana(term);

    private static bool IsHiragana(string term) => !term.AsSpan().ContainsAnyExceptInRange('\u3040', '\u309f');
}
