-- How many users reach each step, in this order and within a week of their visit?
SELECT ['visited', 'signed up', 'made a project', 'subscribed'][number] AS step,
    countIf(device = 'desktop') AS desktop, countIf(device = 'phone') AS phone
FROM (
    SELECT argMin(device, time) AS device, windowFunnel(7 * 86400)(toDateTime(time),
        event = 'page_viewed', event = 'signed_up', event = 'project_created', event = 'subscribed') AS reached
    FROM product.events GROUP BY user_id
)
ARRAY JOIN range(1, reached + 1) AS number
GROUP BY number ORDER BY number
