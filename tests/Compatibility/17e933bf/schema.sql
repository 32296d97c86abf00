CREATE TABLE settings(name TEXT PRIMARY KEY, value TEXT NOT NULL);
CREATE TABLE payloads(owner TEXT, hash TEXT, content BLOB NOT NULL, PRIMARY KEY (owner, hash));
CREATE TABLE descriptors(hash TEXT PRIMARY KEY, content BLOB NOT NULL);
CREATE TABLE state(id TEXT PRIMARY KEY, content BLOB NOT NULL);
CREATE TABLE tasks(
    number INTEGER PRIMARY KEY,
    id TEXT NOT NULL,
    state INTEGER NOT NULL,
    capability TEXT NOT NULL,
    agent TEXT NOT NULL,
    batch_id TEXT NOT NULL,
    parent_id TEXT NOT NULL,
    labels TEXT NOT NULL,
    submitted_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    info BLOB NOT NULL, tenant TEXT NOT NULL DEFAULT '', wake_at INTEGER NOT NULL DEFAULT 0, is_held INTEGER NOT NULL DEFAULT 0, person TEXT NOT NULL DEFAULT '', is_hidden INTEGER NOT NULL DEFAULT 0);
CREATE TABLE payload_owners(owner TEXT PRIMARY KEY, written_at INTEGER NOT NULL, writes INTEGER NOT NULL);
CREATE TABLE nodes(id TEXT PRIMARY KEY, is_removed INTEGER NOT NULL, has_sidecar INTEGER NOT NULL DEFAULT 0);
CREATE TABLE dead_letters(
    id TEXT PRIMARY KEY,
    at INTEGER NOT NULL,
    agent TEXT NOT NULL,
    sender TEXT NOT NULL,
    content BLOB NOT NULL);
CREATE TABLE schedules(
    id TEXT PRIMARY KEY,
    tenant TEXT NOT NULL,
    service TEXT NOT NULL,
    revision INTEGER NOT NULL,
    is_paused INTEGER NOT NULL,
    next_at INTEGER NOT NULL,
    last_at INTEGER NOT NULL,
    last_task TEXT NOT NULL,
    failures INTEGER NOT NULL,
    problem BLOB NOT NULL,
    definition BLOB NOT NULL);
CREATE TABLE audit(
    number INTEGER PRIMARY KEY,
    at INTEGER NOT NULL,
    client TEXT NOT NULL,
    tenant TEXT NOT NULL,
    role TEXT NOT NULL,
    action TEXT NOT NULL,
    target TEXT NOT NULL,
    outcome TEXT NOT NULL,
    count INTEGER NOT NULL,
    tasks_hash BLOB NOT NULL,
    previous BLOB NOT NULL,
    hash BLOB NOT NULL);
CREATE TABLE audit_tasks(number INTEGER PRIMARY KEY, content BLOB NOT NULL);
CREATE TABLE signals(
    id TEXT PRIMARY KEY,
    tenant TEXT NOT NULL,
    topic TEXT NOT NULL,
    fingerprint TEXT NOT NULL,
    for_all INTEGER NOT NULL,
    sent_at INTEGER NOT NULL,
    kept_until INTEGER NOT NULL,
    wakes INTEGER NOT NULL,
    taken_by TEXT NOT NULL, sender TEXT NOT NULL DEFAULT '', woken_task TEXT NOT NULL DEFAULT '');
CREATE TABLE signal_waits(
    topic TEXT,
    task_number INTEGER,
    task_id TEXT NOT NULL,
    tenant TEXT NOT NULL,
    signal TEXT NOT NULL DEFAULT '',
    PRIMARY KEY (topic, task_number));
CREATE TABLE task_needs(needed TEXT NOT NULL, owner TEXT NOT NULL, ended_at INTEGER NOT NULL);
CREATE TABLE costs(
    dimension TEXT NOT NULL,
    day INTEGER NOT NULL,
    tenant TEXT NOT NULL,
    name TEXT NOT NULL,
    person TEXT NOT NULL,
    requests INTEGER NOT NULL,
    input_tokens INTEGER NOT NULL,
    cached_tokens INTEGER NOT NULL,
    output_tokens INTEGER NOT NULL,
    reasoning_tokens INTEGER NOT NULL,
    cost INTEGER NOT NULL,
    estimated_requests INTEGER NOT NULL,
    unpriced_requests INTEGER NOT NULL,
    unconfirmed_requests INTEGER NOT NULL,
    unconfirmed_tokens INTEGER NOT NULL,
    unconfirmed_cost INTEGER NOT NULL,
    PRIMARY KEY(dimension, day, tenant, name, person));
CREATE TABLE scores(
    task_id TEXT NOT NULL,
    name TEXT NOT NULL,
    source INTEGER NOT NULL,
    value INTEGER NOT NULL,
    capability TEXT NOT NULL,
    version TEXT NOT NULL,
    ended_at INTEGER NOT NULL,
    PRIMARY KEY(task_id, name));
CREATE TABLE journal_index(
    is_snapshot INTEGER NOT NULL,
    last_turn INTEGER NOT NULL,
    first_turn INTEGER NOT NULL,
    events INTEGER NOT NULL,
    bytes INTEGER NOT NULL,
    hashes BLOB NOT NULL,
    PRIMARY KEY(is_snapshot, last_turn));
CREATE TABLE node_certificates(node TEXT PRIMARY KEY, hash TEXT NOT NULL, proofs TEXT NOT NULL);
CREATE TABLE task_terms(term INTEGER NOT NULL, block INTEGER NOT NULL, PRIMARY KEY (term, block));
CREATE TABLE task_counts(
    tenant TEXT NOT NULL,
    state INTEGER NOT NULL,
    span INTEGER NOT NULL,
    count INTEGER NOT NULL,
    PRIMARY KEY (tenant, state, span));
CREATE TABLE conversations(
    id TEXT PRIMARY KEY,
    last_at INTEGER NOT NULL,
    pool TEXT NOT NULL,
    tenant TEXT NOT NULL,
    person TEXT NOT NULL,
    member_of TEXT NOT NULL);
CREATE TABLE conversations_backfill(id INTEGER PRIMARY KEY, entry INTEGER NOT NULL);
CREATE TABLE uploads(
    cap TEXT NOT NULL,
    owner TEXT NOT NULL,
    ends_at INTEGER NOT NULL,
    bytes INTEGER NOT NULL,
    PRIMARY KEY (cap, owner, ends_at));
CREATE UNIQUE INDEX tasks_id ON tasks(id);
CREATE INDEX tasks_batch_id ON tasks(batch_id) WHERE batch_id <> '';
CREATE INDEX tasks_parent_id ON tasks(parent_id) WHERE parent_id <> '';
CREATE INDEX tasks_not_completed ON tasks(number) WHERE state <> 4;
CREATE INDEX tasks_conversation ON tasks(agent) WHERE agent LIKE '%@%';
CREATE INDEX tasks_tenant ON tasks(tenant, number) WHERE tenant <> '';
CREATE INDEX tasks_wake_at ON tasks(wake_at) WHERE wake_at <> 0;
CREATE INDEX tasks_asleep ON tasks(number) WHERE wake_at <> 0;
CREATE INDEX schedules_next ON schedules(next_at);
CREATE INDEX schedules_last ON schedules(last_at);
CREATE INDEX signals_topic ON signals(topic) WHERE taken_by = '';
CREATE INDEX signals_tenant ON signals(tenant, kept_until) WHERE taken_by = '';
CREATE INDEX signals_kept_until ON signals(kept_until);
CREATE INDEX signal_waits_task ON signal_waits(task_number);
CREATE INDEX signal_waits_signal ON signal_waits(signal, task_number) WHERE signal <> '';
CREATE INDEX tasks_held ON tasks(number) WHERE is_held <> 0;
CREATE INDEX task_needs_needed ON task_needs(needed);
CREATE INDEX task_needs_owner ON task_needs(owner);
CREATE INDEX tasks_person ON tasks(person, number) WHERE person <> '';
CREATE INDEX costs_person ON costs(person) WHERE person <> '';
CREATE INDEX scores_ended_at ON scores(ended_at);
CREATE INDEX tasks_failed_messages ON tasks(number) WHERE capability = '.message' AND state > 4 AND state < 7;
CREATE INDEX tasks_questions ON tasks(number) WHERE wake_at <> 0 AND capability = 'ask-person';
CREATE INDEX payloads_prompts ON payloads(hash) WHERE hash LIKE 'prompt %';
CREATE INDEX task_terms_block ON task_terms((block + 0));
CREATE INDEX task_counts_span ON task_counts(span);
CREATE INDEX tasks_tenant_questions ON tasks(tenant, number) WHERE wake_at <> 0 AND capability || '~' = 'ask-person~';
CREATE INDEX audit_at ON audit(at);
CREATE INDEX audit_action ON audit(action, number) WHERE action <> 'tasks.end';
CREATE INDEX audit_outcome ON audit(outcome, number) WHERE outcome <> 'done';
CREATE INDEX audit_target ON audit(target, number) WHERE target <> '';
CREATE INDEX audit_client ON audit(client, number) WHERE client <> '';
CREATE INDEX audit_tenant ON audit(tenant, number) WHERE tenant <> '';
CREATE INDEX conversations_last_at ON conversations(last_at);
CREATE INDEX conversations_pool ON conversations(pool, id);
CREATE INDEX conversations_pool_last_at ON conversations(pool, last_at);
CREATE INDEX conversations_tenant ON conversations(tenant, id) WHERE tenant <> '';
CREATE INDEX conversations_tenant_last_at ON conversations(tenant, last_at) WHERE tenant <> '';
CREATE INDEX conversations_person ON conversations(person, id) WHERE person <> '';
CREATE INDEX conversations_person_last_at ON conversations(person, last_at) WHERE person <> '';
CREATE INDEX conversations_member_of ON conversations(member_of) WHERE member_of <> '';
CREATE INDEX signals_kept ON signals(id) WHERE taken_by = '';
CREATE INDEX signal_waits_tenant ON signal_waits(tenant, task_number) WHERE tenant <> '';
