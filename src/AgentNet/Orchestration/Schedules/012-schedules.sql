-- Schedules, and how far each has come.
CREATE TABLE IF NOT EXISTS schedules(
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
CREATE INDEX IF NOT EXISTS schedules_next ON schedules(next_at);
CREATE INDEX IF NOT EXISTS schedules_last ON schedules(last_at);
