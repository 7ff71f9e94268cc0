SELECT count() FROM events
SELECT event_type, count() AS c FROM events GROUP BY event_type ORDER BY c DESC
SELECT toStartOfHour(created_at) AS hour, count() FROM events GROUP BY hour ORDER BY hour DESC LIMIT 48
SELECT repo_name, count() AS stars FROM events WHERE event_type = 'WatchEvent' GROUP BY repo_name ORDER BY stars DESC LIMIT 10
SELECT uniq(actor_login) FROM events WHERE event_type = 'IssuesEvent'
SELECT action, count() FROM events WHERE event_type = 'PullRequestEvent' GROUP BY action
SELECT created_at, repo_name, title FROM events ORDER BY created_at DESC LIMIT 20
SELECT quantile(0.95)(number) FROM events WHERE event_type = 'IssuesEvent'
SELECT count() FROM events WHERE event_type = 'IssuesEvent' AND title LIKE '%crash%'
SELECT actor_login, count() AS c FROM events WHERE event_type = 'ForkEvent' GROUP BY actor_login ORDER BY c DESC LIMIT 10
