-- The durable fields of the shared state.
CREATE TABLE IF NOT EXISTS state(id TEXT PRIMARY KEY, content BLOB NOT NULL);
