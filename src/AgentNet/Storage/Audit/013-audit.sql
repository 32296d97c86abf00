-- The audit log, and the tasks that its rows are about.
CREATE TABLE IF NOT EXISTS audit(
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
CREATE TABLE IF NOT EXISTS audit_tasks(number INTEGER PRIMARY KEY, content BLOB NOT NULL);
