-- The schedulers' shared counters for hourly limits: one token bucket for each limited key or signing policy.
-- A missing row is a full bucket. The table holds no personal data. Running this file twice changes nothing.
CREATE TABLE IF NOT EXISTS hourly_limits (
  bucket_id    VARCHAR(255) CHARACTER SET ascii COLLATE ascii_bin NOT NULL PRIMARY KEY, -- policy:ID or key:POOL:DIGEST:OWNER
  allowance    BIGINT NOT NULL, -- signatures still allowed, times 3,600,000; negative after an archive that exceeds the limit
  filled_at_ms BIGINT NOT NULL  -- when the allowance was computed
) ENGINE=InnoDB;
