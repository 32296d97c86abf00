-- How good the answers of tasks were. The value is in millionths, and the version is that of the program that has answered.
CREATE TABLE IF NOT EXISTS scores(
    task_id TEXT NOT NULL,
    name TEXT NOT NULL,
    source INTEGER NOT NULL,
    value INTEGER NOT NULL,
    capability TEXT NOT NULL,
    version TEXT NOT NULL,
    ended_at INTEGER NOT NULL,
    PRIMARY KEY(task_id, name));
CREATE INDEX IF NOT EXISTS scores_ended_at ON scores(ended_at);
