-- What each service may do in the database: `countersign-migrate grants` applies it, after `up`, as often as wanted. Accounts are the
-- operator's: CREATE USER ... REQUIRE SUBJECT ...; GRANT countersign_gateway TO ...; SET DEFAULT ROLE countersign_gateway FOR ...
-- Signers and auditors have no account: they never talk with the database.
CREATE ROLE IF NOT EXISTS countersign_gateway;
CREATE ROLE IF NOT EXISTS countersign_scheduler;
CREATE ROLE IF NOT EXISTS countersign_notifier;

-- Revisions are written once: only which one is the newest changes.
GRANT SELECT, INSERT, UPDATE (is_head) ON config_revisions TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON config_outbox TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE, DELETE ON users_private TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE (acknowledged), DELETE ON submissions TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON purged TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE (version, sealed), DELETE ON accounts TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON identities TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON signup_links TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE (expires_at_ms), DELETE ON uploads TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON request_words TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE, DELETE ON request_totals TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE, DELETE ON indexed_hours TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON search_sources TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE (description, source) ON search_texts TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON search_fragments TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE, DELETE ON settings TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE ON token_uses TO countersign_gateway;
GRANT SELECT, UPDATE (worded) ON requests TO countersign_gateway;
GRANT SELECT ON invitations TO countersign_gateway;
GRANT SELECT, INSERT ON request_digests TO countersign_gateway;
GRANT UPDATE (digest_stage) ON requests TO countersign_gateway;
GRANT SELECT, INSERT, DELETE ON change_origins TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE, DELETE ON drafts TO countersign_gateway;
-- Written here, read by the notifier alone.
GRANT INSERT, UPDATE, DELETE, SELECT (webhook_id) ON webhook_secrets TO countersign_gateway;
GRANT SELECT, INSERT ON webhook_deliveries TO countersign_gateway;
GRANT SELECT ON pool_keys TO countersign_gateway;
GRANT INSERT ON failed_signins TO countersign_gateway;
GRANT SELECT ON consumed_offsets TO countersign_gateway;
GRANT SELECT ON partition_owners TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE (occurrences, last_at_ms, client, pending, publish_at_ms) ON activity TO countersign_gateway;
GRANT SELECT, INSERT, UPDATE ON activity_offsets TO countersign_gateway;
GRANT SELECT, INSERT ON installation TO countersign_gateway;
GRANT SELECT ON schema_version TO countersign_gateway;

GRANT SELECT ON config_revisions TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE ON requests TO countersign_scheduler;
-- Two final states are impossible, and none is taken back.
GRANT INSERT ON final_states TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE (state, wrong_tries), DELETE ON invitations TO countersign_scheduler;
GRANT SELECT, INSERT, DELETE ON inbox TO countersign_scheduler;
GRANT SELECT, INSERT, DELETE ON outbox TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE ON pool_keys TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE ON consumed_offsets TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE ON partition_owners TO countersign_scheduler;
GRANT SELECT, INSERT ON quarantine TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE, DELETE ON waits TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE, DELETE ON waiting TO countersign_scheduler;
GRANT SELECT, INSERT, UPDATE ON hourly_limits TO countersign_scheduler;
GRANT SELECT, INSERT, DELETE ON installation TO countersign_scheduler;
GRANT SELECT ON schema_version TO countersign_scheduler;

GRANT SELECT ON config_revisions TO countersign_notifier;
GRANT SELECT ON requests TO countersign_notifier;
GRANT SELECT ON pool_keys TO countersign_notifier;
GRANT SELECT ON users_private TO countersign_notifier;
GRANT SELECT ON signup_links TO countersign_notifier;
GRANT SELECT ON settings TO countersign_notifier;
-- A draft's content can hold webhook secrets, so the notifier cannot read it.
GRANT SELECT (draft_id, organization_id, user_id, created_at_ms) ON drafts TO countersign_notifier;
-- Who can sign in: the mail's link takes them there.
GRANT SELECT (user_id) ON accounts TO countersign_notifier;
GRANT SELECT, INSERT, UPDATE (state, attempts, due_at_ms, claimed_until_ms, last_error), DELETE ON deliveries TO countersign_notifier;
-- Its own rows, 'notifier:...', and how far the schedulers are.
GRANT SELECT, INSERT, UPDATE ON consumed_offsets TO countersign_notifier;
GRANT SELECT, INSERT ON installation TO countersign_notifier;
GRANT SELECT ON schema_version TO countersign_notifier;
GRANT SELECT ON webhook_secrets TO countersign_notifier;
GRANT SELECT, INSERT, UPDATE, DELETE ON webhook_deliveries TO countersign_notifier;
GRANT SELECT, INSERT, UPDATE, DELETE ON notices TO countersign_notifier;
GRANT SELECT, DELETE ON failed_signins TO countersign_notifier;
