import { button, create } from "./dom.js";

/** @import { Exchange } from "./api.js" */
/** @import { Texts } from "./texts.js" */
/** @import { Thread } from "./thread.js" */

/**
 * Returns the buttons with which a person rates an answer. Pressing one again takes the vote back.
 * @param {Texts} texts @param {Thread} thread @param {Exchange} exchange @param {(action: () => Promise<unknown>) => void} attempt
 */
export function createVotes(texts, thread, exchange, attempt) {
  /** @type {string | undefined} */
  let given;
  const buttons = Object.entries({ up: texts.voteUp, down: texts.voteDown }).map(([vote, text]) => ({
    vote,
    element: button(text, () => attempt(async () => {
      const wanted = given === vote ? "none" : vote;
      await thread.vote(exchange, wanted);
      show(given = wanted);
    })),
  }));

  /** @param {string} current */
  function show(current) {
    for (const { vote, element } of buttons) element.ariaPressed = `${vote === current}`;
  }

  show("none");
  thread.getVote(exchange).then(stored => show(given ??= stored), () => { /* The person can still vote. */ });
  return create("div", { class: "row", part: "votes" }, ...buttons.map(({ element }) => element));
}
