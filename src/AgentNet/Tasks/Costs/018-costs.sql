-- What models have cost on each day. A request is added to one row of each dimension, so that a report reads only one dimension.
-- Money is in billionths.
CREATE TABLE IF NOT EXISTS costs(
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
CREATE INDEX IF NOT EXISTS costs_person ON costs(person) WHERE person <> '';
