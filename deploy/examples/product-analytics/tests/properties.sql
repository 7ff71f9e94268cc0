-- No table declares the path template.name.
SELECT properties.template.name::String AS template, count() AS projects
FROM product.events WHERE event = 'project_created' GROUP BY template ORDER BY template
