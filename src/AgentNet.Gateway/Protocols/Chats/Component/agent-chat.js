// The element <agent-chat>. See docs/ai/chat-page.md.
import { ChatView } from "./chat-view.js";
import { AgentElement } from "./element.js";

/** Returns the storage of this tab. A browser may forbid it, and a reload then opens the newest thread. */
function findStorage() {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}

export class AgentChat extends AgentElement {
  static observedAttributes = ["api", "thread"];

  constructor() {
    super((api, root) => {
      const only = this.getAttribute("thread") ?? undefined;
      const [storage, key] = [only ? undefined : findStorage(), `agent-chat ${root}`];
      return new ChatView(api, this.texts, { only, last: storage?.getItem(key) ?? undefined, onOpen: id => storage?.setItem(key, id) });
    });
  }
}

// Each chat of an application serves this module.
if (!customElements.get("agent-chat")) customElements.define("agent-chat", AgentChat);
