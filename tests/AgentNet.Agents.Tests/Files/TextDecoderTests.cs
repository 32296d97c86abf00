using System.Text;
using AgentNet.Models.Text;

namespace AgentNet.ReadyAgents.Tests.Files;

public sealed class TextDecoderTests
{
    private const string Sample = "Größe, Ώρα, 分散 and plain words";

    [Fact]
    public void Utf8_needs_no_byte_order_mark()
    {
        TextDecoder.Decode(Encoding.UTF8.GetBytes(Sample)).ShouldBe(new DecodedText(Sample, "utf-8"));
        TextDecoder.Decode([0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(Sample)]).ShouldBe(new DecodedText(Sample, "utf-8"));
        TextDecoder.Decode([]).ShouldBe(new DecodedText("", "utf-8"));
    }

    [Fact]
    public void Utf16_and_utf32_are_recognized_by_their_byte_order_marks()
    {
        TextDecoder.Decode([0xFF, 0xFE, .. Encoding.Unicode.GetBytes(Sample)]).ShouldBe(new DecodedText(Sample, "utf-16le"));
        TextDecoder.Decode([0xFE, 0xFF, .. Encoding.BigEndianUnicode.GetBytes(Sample)]).ShouldBe(new DecodedText(Sample, "utf-16be"));
        TextDecoder.Decode([0xFF, 0xFE, 0, 0, .. Encoding.UTF32.GetBytes(Sample)]).ShouldBe(new DecodedText(Sample, "utf-32le"));
    }

    [Fact]
    public void Western_text_that_is_not_Unicode_is_read_as_windows_1252() =>
        TextDecoder.Decode([0x93, (byte)'G', (byte)'r', 0xF6, 0xDF, (byte)'e', 0x94]).ShouldBe(new DecodedText("“Größe”", "windows-1252"));

    [Fact]
    public void Bytes_with_nul_or_many_control_characters_are_no_text()
    {
        TextDecoder.Decode([0x7F, (byte)'E', (byte)'L', (byte)'F', 0, 1, 2]).ShouldBeNull();
        TextDecoder.Decode([.. Enumerable.Range(1, 255).Select(i => (byte)i)]).ShouldBeNull();
    }

    [Fact]
    public void Tabs_escapes_and_a_single_control_character_are_accepted()
    {
        TextDecoder.Decode("\t\f\r\n\u001b[1mbold\u001b[0m"u8).ShouldNotBeNull();
        TextDecoder.Decode(Encoding.UTF8.GetBytes(new string('a', 500) + "\u0007")).ShouldNotBeNull();
    }

    [Fact]
    public void A_text_may_have_a_few_damaged_characters()
    {
        byte[] text = [.. "Die Größe für alle Räume: 5 m²"u8];

        TextDecoder.Decode([.. text, 0xC3]).ShouldBe(new DecodedText("Die Größe für alle Räume: 5 m²\ufffd", "utf-8"));
        TextDecoder.Decode([.. text, 0xE4, .. " and more"u8]).ShouldBe(new DecodedText("Die Größe für alle Räume: 5 m²\ufffd and more", "utf-8"));
    }

    [Fact]
    public void Line_ends_colours_and_padding_do_not_get_into_the_text() =>
        TextDecoder.Decode("one\r\ntwo\rthree \u001b[1;32mgreen\u001b[0m Ulm\0Gera, and so on, for a while"u8)
            .ShouldBe(new DecodedText("one\ntwo\nthree green Ulm Gera, and so on, for a while", "utf-8"));

    [Theory]
    [InlineData("windows-1252", "La réunion a été reportée à jeudi : 5 € par élève.")]
    [InlineData("windows-1252", "Herr Müller")]
    [InlineData("windows-1252", "It’s 25 °C – really.")]
    [InlineData("windows-1250", "Spotkanie odbędzie się w środę, a później pójdziemy do łazienki.")]
    [InlineData("iso-8859-2", "Příští schůze se koná ve čtvrtek.")]
    [InlineData("windows-1251", "Собрание состоится в четверг.")]
    [InlineData("koi8-r", "Собрание состоится в четверг.")]
    [InlineData("windows-1254", "Toplantı perşembe günü yapılacak.")]
    [InlineData("windows-1253", "Η συνέλευση θα γίνει την Πέμπτη.")]
    [InlineData("gb18030", "会议将于星期四举行，请所有住户准时参加。")]
    [InlineData("big5", "會議將於星期四舉行，請所有住戶準時參加。")]
    [InlineData("shift_jis", "会議は木曜日に開かれます。")]
    [InlineData("euc-jp", "会議は木曜日に開かれます。")]
    public void Older_encodings_are_recognized(string encoding, string text) =>
        TextDecoder.Decode(CodePagesEncodingProvider.Instance.GetEncoding(encoding)!.GetBytes(text))!.Text.ShouldBe(text);

    [Fact]
    public void The_beginning_of_a_long_text_tells_its_encoding()
    {
        var text = "a" + string.Concat(Enumerable.Repeat("会议将于星期四举行，", 20_000));

        TextDecoder.Decode(CodePagesEncodingProvider.Instance.GetEncoding("gb18030")!.GetBytes(text))!.Text.ShouldBe(text);
    }

    [Fact]
    public void Text_in_an_encoding_that_is_not_certain_is_refused_unless_it_is_named()
    {
        var bytes = CodePagesEncodingProvider.Instance.GetEncoding("gb18030")!.GetBytes("泵已经修好了");

        TextDecoder.Decode(bytes).ShouldBeNull();
        TextDecoder.IsBinary(bytes).ShouldBeFalse();
        TextDecoder.Decode(bytes, "gb18030").ShouldBe(new DecodedText("泵已经修好了", "gb18030"));
        TextDecoder.Decode([.. "<?xml version=\"1.0\" encoding=\"GBK\"?>"u8, .. bytes])!.Text.ShouldEndWith("泵已经修好了");
    }

    [Fact]
    public void Utf16_with_ascii_characters_needs_no_byte_order_mark()
    {
        TextDecoder.Decode(Encoding.Unicode.GetBytes("plain words")).ShouldBe(new DecodedText("plain words", "utf-16le"));
        TextDecoder.Decode(Encoding.BigEndianUnicode.GetBytes("plain words")).ShouldBe(new DecodedText("plain words", "utf-16be"));
    }
}
