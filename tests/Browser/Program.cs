using System.CommandLine;
using BrowserTests;
using BrowserTests.Adoption;
using BrowserTests.Adoption.Applications;
using BrowserTests.Chats;
using BrowserTests.SupportDesk;

if (args is [PurchasingNode.Command, .. var settings])
{
    await PurchasingNode.RunAsync(settings);
    return 0;
}

if (args is [Application.Command, var application, .. var itsSettings])
{
    await Application.RunAsync(application, itsSettings);
    return 0;
}

var pictures = new Option<string?>("--pictures") { Description = "Also writes a picture of each page into this folder, light and dark.", HelpName = "FOLDER" };
var chromium = new Option<string>("--chromium") { Description = "The browser.", DefaultValueFactory = _ => "/usr/bin/chromium" };
var names = new Option<string[]>("--story") { Description = "Runs these only.", AllowMultipleArgumentsPerToken = true };
var command = new RootCommand("Uses the dashboard, the chat and whole applications in a browser, while nodes die.") { pictures, chromium, names };
command.SetAction(async (options, _) =>
{
    await using var visitor = await Visitor.OpenAsync(options.GetValue(chromium)!);
    var chosen = options.GetValue(names) ?? [];
    var applications = new DeskStories(visitor, options.GetValue(pictures)).All.Concat(AdoptionStory.All(visitor)).ToList();
    var chats = new ChatStories(visitor, options.GetValue(pictures));
    var failures = new FailureStories(visitor, options.GetValue(pictures)).All;
    var tally = new Tally();
    await using (chats) await RunAsync(chats.All);
    await RunAsync(failures);
    if (chosen is [] || chosen.Except(applications.Concat(chats.All).Concat(failures).Select(story => story.Name)).Any())
    {
        await using var network = new Network();
        await network.StartAsync();
        await RunAsync(new Stories(network, visitor).All(options.GetValue(pictures)));
    }

    await RunAsync(applications);
    return tally.End();

    async Task RunAsync(List<(string Name, Func<Task> Story)> stories)
    {
        foreach (var (name, story) in stories.Where(story => chosen is [] || chosen.Contains(story.Name)))
        {
            try
            {
                await story();
                tally.Report(isPassed: true, name);
            }
            catch (Exception error)
            {
                var picture = await visitor.TakePictureAsync(Path.Combine(Path.GetTempPath(), $"{name.Replace(' ', '-')}.png"));
                tally.Report(isPassed: false, $"{name}: {error.Message}\n        See {picture}");
            }
        }
    }
});
return await command.Parse(args).InvokeAsync();
