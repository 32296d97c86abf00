-- Who has approved or denied what. Each row has the number of its row in the audit log.
CREATE TABLE IF NOT EXISTS decisions(
    number INTEGER PRIMARY KEY,
    question TEXT NOT NULL,
    at INTEGER NOT NULL,
    tenant TEXT NOT NULL,
    addressee TEXT NOT NULL,
    outcome TEXT NOT NULL,
    tool TEXT NOT NULL,
    call_hash TEXT NOT NULL,
    requester TEXT NOT NULL,
    approver TEXT NOT NULL,
    approver_name BLOB NOT NULL,
    has_content INTEGER NOT NULL,
    content BLOB NOT NULL);
CREATE INDEX IF NOT EXISTS decisions_question ON decisions(question);
CREATE INDEX IF NOT EXISTS decisions_age ON decisions(has_content, at);
CREATE INDEX IF NOT EXISTS decisions_tenant ON decisions(tenant, number);
CREATE INDEX IF NOT EXISTS decisions_addressee ON decisions(tenant, addressee, number);
CREATE INDEX IF NOT EXISTS decisions_requester ON decisions(tenant, requester, addressee, number);
CREATE INDEX IF NOT EXISTS decisions_approver ON decisions(tenant, approver);
