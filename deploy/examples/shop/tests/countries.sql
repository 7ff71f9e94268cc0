-- Cancelled and deleted orders do not count, and those of customer 4 count for the new country.
SELECT country, sum(orders) AS orders, sum(revenue) AS revenue FROM shop_reports.revenue GROUP BY country ORDER BY country
