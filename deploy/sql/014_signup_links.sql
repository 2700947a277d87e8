-- One-time links that create an organization. This migration can be run again after an interruption. Without it, the first-run
-- page and self-registration are unavailable, and everything else works.

-- The gateway writes the rows, and deletes them when they are used or have expired. The notifier reads the e-mail address.
CREATE TABLE IF NOT EXISTS signup_links (
  link_id       CHAR(36) CHARACTER SET ascii NOT NULL PRIMARY KEY,
  token_hash    BINARY(32) NOT NULL,   -- HMAC of the token, the address and the expiry, under accounts.key
  email         VARCHAR(254) NOT NULL, -- the address that self-registration confirms; empty for a first-run link
  expires_at_ms BIGINT NOT NULL
) ENGINE=InnoDB;
