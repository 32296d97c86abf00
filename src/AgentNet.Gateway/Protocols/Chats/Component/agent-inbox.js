// The element <agent-inbox>. See docs/ai/inbox.md.
import { AgentElement } from "./element.js";
import { InboxView } from "./inbox-view.js";

export class AgentInbox extends AgentElement {
  static observedAttributes = ["api", "question"];

  constructor() {
    super(api => new InboxView(api, this.texts, this.getAttribute("question")));
  }
}

if (!customElements.get("agent-inbox")) customElements.define("agent-inbox", AgentInbox);
