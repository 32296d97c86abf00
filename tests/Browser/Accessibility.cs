using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace BrowserTests;

/// <summary>
/// Checks the page that a browser shows: with axe-core, by keyboard, for links that only a color marks, and for content that is wider than the window.
/// </summary>
internal static class Accessibility
{
    // Colors do not depend on the width, so two looks cover light and dark, wide and narrow.
    private static readonly (int Width, int Height, ColorScheme Colors)[] Looks = [(1280, 800, ColorScheme.Light), (390, 844, ColorScheme.Dark)];

    // Scripts can give a visible focus only after a key was pressed.
    private const string OwnRules = """
        () => {
            const focusable = 'a[href], button, input, select, textarea, summary, [tabindex]';
            const canBeReached = element => element && !element.disabled && element.tabIndex >= 0;
            const isShown = element => element.checkVisibility({ visibilityProperty: true }) && element.getBoundingClientRect().width > 0;
            const broken = (rule, element) => `${rule}: ${element.outerHTML.slice(0, 200)}`;
            const below = root => [...root.querySelectorAll('*')].flatMap(element => [element, ...element.shadowRoot ? below(element.shadowRoot) : []]);
            const all = below(document.body).filter(isShown);
            const found = all
                .filter(element => getComputedStyle(element).cursor === 'pointer' && !element.closest('label') && !canBeReached(element.closest(focusable)))
                .map(element => broken('the keyboard does not reach', element));
            for (const element of all.filter(element => element.matches(focusable) && canBeReached(element))) {
                element.focus({ preventScroll: true });
                if (getComputedStyle(element).outlineStyle === 'none') found.push(broken('the focus is invisible on', element));
            }
            document.activeElement.blur();
            if (document.documentElement.scrollWidth > innerWidth) found.push(`the page is ${document.documentElement.scrollWidth} pixels wide`);
            for (const log of all.filter(element => element.role === 'log' && element.scrollWidth > element.clientWidth)) found.push(broken('too wide', log));

            // axe has such a rule, but does not report every such link.
            const standsInText = link => [...link.parentNode.childNodes].some(node => !['A', '#comment'].includes(node.nodeName) && /\w/.test(node.textContent));
            for (const link of all.filter(element => element.matches('a[href]') && standsInText(element))) {
                const { color, display, textDecorationLine } = getComputedStyle(link);
                if (display === 'inline' && textDecorationLine === 'none' && color !== getComputedStyle(link.parentElement).color) found.push(broken('only a color marks', link));
            }
            return found;
        }
        """;

    /// <summary>Returns each violation with the width of the window, the rule and the element.</summary>
    public static async Task<IReadOnlyList<string>> CheckAsync(IPage page)
    {
        var found = new List<string>();
        foreach (var (width, height, colors) in Looks)
        {
            await page.SetViewportSizeAsync(width, height);
            await page.EmulateMediaAsync(new() { ColorScheme = colors, ReducedMotion = ReducedMotion.Reduce });
            await page.Keyboard.PressAsync("Tab");
            found.AddRange((await page.EvaluateAsync<string[]>(OwnRules)).Select(violation => $"{width} pixels: {violation}"));
            foreach (var rule in (await page.RunAxe(new AxeRunOptions { ResultTypes = [ResultType.Violations] })).Violations) found.AddRange(rule.Nodes.Select(node => $"{width} pixels: {rule.Id}: {node.Html}"));
        }

        return found;
    }
}
