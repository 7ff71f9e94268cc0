-- The one sample line that is not JSON is kept as a dead letter.
SELECT raw_message FROM system.dead_letter_queue WHERE database = 'logs'
