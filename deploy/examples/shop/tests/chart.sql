-- How has the revenue of each country added up?
SELECT day,
    sum(sumIf(revenue, country = 'DE')) OVER (ORDER BY day) AS Germany,
    sum(sumIf(revenue, country = 'FR')) OVER (ORDER BY day) AS France,
    sum(sumIf(revenue, country = 'NL')) OVER (ORDER BY day) AS Netherlands
FROM shop_reports.revenue
GROUP BY day ORDER BY day
