namespace Samples.Tests;

public class PlannedTeamTests
{
    [FactIf(Has.Python)]
    public async Task The_team_finishes_and_repeats_nothing_although_the_planners_node_is_killed()
    {
        var lines = await Sample.RunAsync("PlannedTeam");

        lines.ShouldBe(
        [
            "The planner's model is a script, not a language model.",
            "The planner asks flights.",
            "Booked a flight.",
            "The planner asks hotels.",
            "Booked a hotel.",
            "The planner's node is killed. Another one takes over.",
            "The planner asks cashier.",
            "The planner is done.",
            "The flight costs 180 EUR. The hotel costs 240 EUR. Python makes that 420 EUR.",
        ]);
    }
}
