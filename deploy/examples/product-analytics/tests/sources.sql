-- The roll-up counts a user of several days once.
SELECT source, uniqMerge(users) AS users, sum(revenue) AS revenue FROM product.daily GROUP BY source ORDER BY source
