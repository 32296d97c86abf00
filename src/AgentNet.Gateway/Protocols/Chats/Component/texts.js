/** All words of the component. Its property "texts" replaces any of them, and fills in the same names in braces. */
export const defaultTexts = {
  log: "Conversation",
  empty: "How can I help?",
  loading: "Loading …",
  earlier: "Show earlier messages",
  you: "You:",
  agent: "Assistant:",

  threads: "Chats",
  newThread: "New chat",
  threadWaits: "Waiting",
  untitled: "Chat without a title",
  noThreads: "There are no chats yet.",
  moreThreads: "Show older chats",
  delete: "Delete",
  deleteThread: "Delete {title}",
  confirmDelete: "Delete this chat with its files? This cannot be undone.",
  notes: "What the assistant remembers",
  deleteNote: "Delete the note {title}",
  confirmDeleteNote: "Delete this note? Chats that mention it stay as they are.",

  message: "Message",
  placeholder: "Write a message",
  attach: "Attach files",
  removeFile: "Remove {name}",
  file: "File",
  send: "Send",
  sending: "Sending …",
  editing: "You are changing your last message. What the assistant has already done stays in effect.",
  cancel: "Cancel",

  writing: "Writing …",
  waitingForModel: "The assistant is not available at the moment. Your message is kept, and will be answered when it is back.",
  paused: "Waiting for a decision or an event. You can keep writing.",
  waitingForRole: "Waiting for a decision by {role}. You can keep writing.",
  held: "This answer is held until the operators of this service have looked at it. You can keep writing.",
  stopped: "Cancelled.",
  failed: "The answer has failed.",
  cutOff: "The answer has reached its maximum length.",
  replaced: "An earlier answer has done this, and it stays in effect:",
  stop: "Stop",
  retry: "Try again",
  regenerate: "Regenerate",
  edit: "Edit",
  continue: "Continue",
  continueMessage: "Please continue.",
  voteUp: "Helpful",
  voteDown: "Not helpful",

  reasoning: "Reasoning",
  sources: "Sources",
  call: "{name}: {state}",
  handoff: "Handoff to another assistant",
  readMemory: "Reading notes about you",
  changeMemory: "Updating notes about you",
  callStates: {
    pending: "in progress", completed: "done", failed: "failed", denied: "declined", expired: "approval expired", undone: "undone", interrupted: "interrupted",
  },

  approve: "Approve",
  decline: "Decline",
  connect: "Connect account",
  reason: "Reason (optional)",
  answer: "Your answer",
  sendAnswer: "Send answer",
  answerUntil: "Please answer by {time}.",
  invalidJson: "Write this as JSON.",
  hasInvisible: "This has invisible characters: {text}",
  yes: "Yes",
  no: "No",

  inbox: "Open questions",
  inboxCount: "Open questions: {count}",
  laterCount: "Later questions: {count}",
  inboxEmpty: "No questions are waiting for you.",
  laterQuestions: "Show later questions",
  firstQuestions: "Show the oldest questions",
  allQuestions: "All questions",
  question: "Question",
  requester: "Requested by",
  askingAgent: "Assistant",
  askedAt: "Asked",
  waitingCall: "The call that waits: {name}",
  background: "From the chat",
  speaker: "{name}:",
  unknownRequester: "Requester",
  answerSent: "Your answer is stored.",
  answerHeld: "Your answer is stored, but the work cannot go on until the operators of this service have looked at it.",
  approvers: "Approvals needed",
  decisions: "Past decisions",
  noDecisions: "There are no decisions yet.",
  olderDecisions: "Show older decisions",
  outcomes: { approved: "Approved", denied: "Declined", expired: "Expired" },
  edited: "Changed: {names}",
  questionClosed: "This question is no longer open. It was answered or withdrawn, or it has expired.",

  reconnecting: "The connection is lost. Trying again …",

  /** The words for a tool, by its name. @type {Record<string, string>} */
  tools: {},

  /** The words for a role, by its name. @type {Record<string, string>} */
  roles: {},

  /** By the code of an error. Other errors show the message of the server. @type {Record<string, string>} */
  errors: {
    "unreachable": "The service cannot be reached. Check your connection, and try again.",
    "unreadable-file": "A file cannot be read. Attach it again.",
    "person-required": "You are signed out. Sign in again to continue.",
    "token-expired": "You are signed out. Sign in again to continue.",
    "too-large": "The message is too large. Send less text, or fewer or smaller files.",
    "too-many": "These are too many messages. Wait a moment, and send it again.",
  },
};

/** @typedef {typeof defaultTexts} Texts */

/** @type {(text: string, values: Record<string, string>) => string} */
export const fill = (text, values) => text.replace(/\{(\w+)\}/g, (whole, name) => values[name] ?? whole);

/** @type {(texts: Texts, error: { code?: string, message: string }) => string} */
export const explain = (texts, error) => texts.errors[error.code ?? ""] ?? error.message;

/** Returns the page's words for a name, which may come from a model. @type {(words: Record<string, string>, name: string) => string | undefined} */
export const lookUp = (words, name) => Object.hasOwn(words, name) ? words[name] : undefined;

/** @type {(time: string) => string} */
export const formatTime = time => new Date(time).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });

// Emoji and several scripts need joiners and selectors after their characters.
const invisible = /(?![\t\n\r]|(?<=\P{ASCII})(?:\u200c|\u200d|\ufe0e|\ufe0f))[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** Shows the characters that an approver could not see, or that reverse the text around them. @type {(text: string) => string} */
export const markInvisible = text => text.replace(invisible, found => `\\u{${found.codePointAt(0)?.toString(16)}}`);
