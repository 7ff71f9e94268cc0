-- All lines of the first request that failed, from all services.
SELECT time, service, level, message FROM logs.lines
WHERE trace_id = (SELECT argMin(trace_id, time) FROM logs.lines WHERE level = 'error' AND service = 'payments')
ORDER BY time
