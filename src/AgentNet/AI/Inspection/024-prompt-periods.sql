-- The name of a part of a prompt begins with the end of its period, so those that have expired come first.
CREATE INDEX IF NOT EXISTS payloads_prompts ON payloads(hash) WHERE hash LIKE 'prompt %';
