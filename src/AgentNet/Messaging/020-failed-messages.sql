-- Durable messages that have failed or expired. They are listed as dead letters.
CREATE INDEX IF NOT EXISTS tasks_failed_messages ON tasks(number) WHERE capability = '.message' AND state > 4 AND state < 7;
