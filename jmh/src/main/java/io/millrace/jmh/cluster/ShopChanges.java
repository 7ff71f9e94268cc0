package io.millrace.jmh.cluster;

import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.FirstSendFailure;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A shop's tables, and changes to them as JSON messages in two topics. The same seed gives the same messages. Owned by one thread. */
final class ShopChanges {

    static final String QUERY = "SELECT c.country AS country, toDate(o.created) AS day, count() AS orders, sum(o.total) AS total, max(o.total) AS largest"
            + " FROM orders AS o LEFT JOIN customers AS c ON c.id = o.customer_id WHERE o.status != 'cancelled' GROUP BY country, day";
    /** The only customer of this country has the id 0, and gets the orders by which the delay is measured. */
    static final String PROBE = "probe";

    private static final long CUSTOMERS = 1_000_000;
    private static final int COUNTRIES = 50;
    private static final int RECENT_ORDERS = 100_000;
    private static final long FIRST_SECOND = 1_700_000_000;
    /** So a day has 28,800 orders, and more orders are a longer history. */
    private static final int SECONDS_APART = 3;
    private static final long SPREAD = 2_654_435_761L;
    private static final String ORDER = "id UInt64, customer_id UInt64, created DateTime, status LowCardinality(String), total Decimal(12, 2), version UInt64, deleted UInt8";
    private static final String CUSTOMER = "id UInt64, country LowCardinality(String), version UInt64, deleted UInt8";

    /** Which rows change. */
    enum Mix {
        /** Half of the changes are new orders, and the others concern the last 100,000. One in a hundred moves a customer to another country. */
        RECENT,
        RECENT_WITHOUT_CUSTOMERS,
        /** As {@link #RECENT}, but all changes of orders concern any of them. */
        ANY
    }

    private final KafkaProducer<byte[], byte[]> producer;
    private final String bootstrap;
    private final String prefix;
    private final FirstSendFailure failure = new FirstSendFailure();
    private final SplittableRandom random = new SplittableRandom(1);
    private final long firstCount;
    private long orderCount;
    private long version;

    /** @param prefix of its topics */
    ShopChanges(KafkaProducer<byte[], byte[]> producer, String bootstrap, String prefix, long orderCount) {
        this.producer = producer;
        this.bootstrap = bootstrap;
        this.prefix = prefix;
        this.firstCount = orderCount;
        this.orderCount = orderCount;
    }

    /** Creates the topics, and returns the statements that create and fill the tables and let them follow. They work in ClickHouse too. */
    List<String> setUp() throws IOException, InterruptedException {
        List<String> statements = new ArrayList<>();
        for (String table : List.of("orders", "customers")) {
            Topics.ensure(bootstrap, topic(table), 1);
            String columns = table.equals("orders") ? ORDER : CUSTOMER;
            statements.addAll(List.of(
                    "CREATE TABLE " + table + " (" + columns
                            + ") ENGINE = ReplacingMergeTree(version, deleted) ORDER BY id",
                    "CREATE TABLE " + table + "_queue (" + columns + ") ENGINE = Kafka('" + bootstrap + "', '" + prefix
                            + table + "', '" + prefix + table + "', 'JSONEachRow')"
                            + " SETTINGS kafka_flush_interval_ms = 500",
                    "CREATE MATERIALIZED VIEW " + table + "_mv TO " + table + " AS SELECT * FROM " + table + "_queue"));
        }
        statements.addAll(List.of(
                "INSERT INTO customers SELECT number, if(number = 0, '" + PROBE
                        + "', concat('c', toString(intHash32(number) % " + COUNTRIES + "))), 0, 0 FROM numbers("
                        + (CUSTOMERS + 1) + ")",
                "INSERT INTO orders SELECT number, 1 + number * " + SPREAD + " % " + CUSTOMERS + ", " + FIRST_SECOND
                        + " + number * " + SECONDS_APART
                        + ", if(number % 20 = 0, 'cancelled', 'paid'), intHash32(number) % 100000 / 100, 0, 0 FROM numbers("
                        + firstCount + ")",
                "OPTIMIZE TABLE orders FINAL", "OPTIMIZE TABLE customers FINAL"));
        return statements;
    }

    /** Creates the topics, and sends the customers that {@link #setUp} inserts. It also sends one order, whose customer comes last. */
    void sendCustomers() throws InterruptedException {
        for (String table : List.of("orders", "customers")) {
            var _ = Topics.ensure(bootstrap, topic(table), 1);
        }
        for (long i = 1; i <= CUSTOMERS + 1; i++) {
            long id = (customerOf(1) + i) % (CUSTOMERS + 1);
            customer(id, id == 0 ? PROBE : "c" + random.nextInt(COUNTRIES));
        }
        order(1, customerOf(1), "paid", false);
        flush();
    }

    /** Sends as many orders as {@link #setUp} inserts, and returns how many of them the query counts. */
    long sendOrders() {
        for (long id = 0; id < firstCount; id++) {
            order(id, customerOf(id), id % 20 == 0 ? "cancelled" : "paid", false);
        }
        flush();
        return firstCount - Math.ceilDiv(firstCount, 20);
    }

    String topic(String table) {
        return prefix + table;
    }

    void send(Mix mix, long count) {
        for (long i = 0; i < count; i++) {
            if (mix != Mix.RECENT_WITHOUT_CUSTOMERS && i % 100 == 0) {
                customer(1 + random.nextLong(CUSTOMERS), "c" + random.nextInt(COUNTRIES));
            } else if (mix != Mix.ANY && random.nextBoolean()) {
                long id = orderCount++;
                order(id, customerOf(id), "new", false);
            } else {
                long id = mix == Mix.ANY ? random.nextLong(firstCount)
                        : orderCount - 1 - random.nextLong(Math.min(orderCount, RECENT_ORDERS));
                order(id, customerOf(id), random.nextInt(10) == 0 ? "cancelled" : "paid", random.nextInt(20) == 0);
            }
        }
        flush();
    }

    private void flush() {
        producer.flush();
        failure.throwIfAny(bootstrap);
    }

    /** Sends the order with this number, from 0, of the customer in {@link #PROBE}. No other change concerns it. */
    void probe(int number) {
        send("orders", "{\"id\":" + (Long.MAX_VALUE / 2 + number) + ",\"customer_id\":0,\"created\":"
                + createdOf(orderCount) + ",\"status\":\"new\",\"total\":1,\"version\":1}");
    }

    private static long customerOf(long order) {
        return 1 + order * SPREAD % CUSTOMERS;
    }

    private static long createdOf(long order) {
        return FIRST_SECOND + order * SECONDS_APART;
    }

    private void customer(long id, String country) {
        send("customers", "{\"id\":" + id + ",\"country\":\"" + country + "\",\"version\":" + ++version + "}");
    }

    private void order(long id, long customer, String status, boolean isDeleted) {
        send("orders",
                "{\"id\":" + id + ",\"customer_id\":" + customer + ",\"created\":" + createdOf(id) + ",\"status\":\""
                        + status + "\",\"total\":"
                        + BigDecimal.valueOf(random.nextInt(100_000), 2) + ",\"version\":" + ++version + ",\"deleted\":"
                        + (isDeleted ? 1 : 0) + "}");
    }

    private void send(String table, String message) {
        var _ = producer.send(new ProducerRecord<>(topic(table), message.getBytes(StandardCharsets.US_ASCII)),
                failure);
    }
}
