package io.millrace.clustertests.simulation;

import io.millrace.clustertests.simulation.ViewSources.Order;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The incremental views of a world, each as SQL and as plain Java. The last column of each is a stamp, or a sum of stamps. */
enum ModelView {
    /** Its groups have rows of both shards. A round adds the difference to them, unless the largest total leaves. */
    REVENUE("", "SELECT c.country AS country, count() AS order_count, sum(o.total) AS amount, max(o.total) AS largest,"
            + " sum(o.stamp) AS stamps FROM orders_all AS o LEFT JOIN customers_all AS c ON c.id = o.customer"
            + " WHERE o.total != 0 GROUP BY country"),
    WIDE("", "SELECT o.account AS account, o.id AS id, o.customer AS customer, c.country AS country, o.total AS total,"
            + " o.stamp AS stamp FROM orders_all AS o LEFT JOIN customers_all AS c ON c.id = o.customer"),
    /** Because of {@code uniqExact}, a round computes each changed group anew. Its changes go to a log. */
    SPENDING(" TO changes",
            "SELECT customer, uniqExact(account) AS accounts, sum(total) AS amount, sum(stamp) AS stamps"
                    + " FROM orders_all GROUP BY customer");

    private final String receiverClause;
    private final String query;

    ModelView(String receiverClause, String query) {
        this.receiverClause = receiverClause;
        this.query = query;
    }

    String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    String createStatement() {
        return "CREATE MATERIALIZED VIEW IF NOT EXISTS " + sqlName() + " REFRESH EVERY 1 SECOND INCREMENTAL"
                + receiverClause + " AS " + query;
    }

    /**
     * Returns the rows that the view must have, in any order.
     *
     * @param countries by customer
     */
    List<List<Long>> rowsOf(List<Order> orders, List<Long> countries) {
        Function<Order, Long> country = order -> countries.get((int) order.customer());
        return switch (this) {
            case REVENUE -> groups(orders.stream().filter(order -> order.total() != 0), country)
                    .map(group -> List.of(group.getKey(), (long) group.getValue().size(),
                            sum(group.getValue(), Order::total),
                            group.getValue().stream().mapToLong(Order::total).max().orElseThrow(),
                            sum(group.getValue(), Order::stamp)))
                    .toList();
            case WIDE -> orders.stream()
                    .map(order -> List.of(order.account(), order.id(), order.customer(), country.apply(order),
                            order.total(), order.stamp()))
                    .toList();
            case SPENDING -> groups(orders.stream(), Order::customer)
                    .map(group -> List.of(group.getKey(),
                            group.getValue().stream().map(Order::account).distinct().count(),
                            sum(group.getValue(), Order::total), sum(group.getValue(), Order::stamp)))
                    .toList();
        };
    }

    private static Stream<Map.Entry<Long, List<Order>>> groups(Stream<Order> orders, Function<Order, Long> key) {
        return orders.collect(Collectors.groupingBy(key)).entrySet().stream();
    }

    static long sum(Collection<Order> orders, ToLongFunction<Order> column) {
        return orders.stream().mapToLong(column).sum();
    }
}
