package io.millrace.jmh.cluster;

import io.millrace.values.hash.IntHash;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes of a table of orders, as Debezium 3 sends those of PostgreSQL with its default settings: JSON with schemas. Pure. */
final class OrderChanges {
    static final String PLACEHOLDER = "__debezium_unavailable_value";
    private static final long FIRST_MS = 1_790_000_000_000L;

    private static final String ROW = """
            {"type":"struct","fields":[{"type":"int32","optional":false,"field":"id"},{"type":"string","optional":false,"field":"customer"},\
            {"type":"int32","optional":false,"field":"qty"},{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal",\
            "version":1,"parameters":{"scale":"2","connect.decimal.precision":"10"},"field":"total"},\
            {"type":"string","optional":true,"field":"note"},\
            {"type":"string","optional":false,"name":"io.debezium.time.ZonedTimestamp","version":1,"field":"placed_at"},\
            {"type":"int32","optional":true,"name":"io.debezium.time.Date","version":1,"field":"day"},\
            {"type":"boolean","optional":false,"field":"paid"}],"optional":true,"name":"shop.public.orders.Value","field":"%s"}""";
    private static final String SOURCE = fields("string version", "string connector", "string name", "int64 ts_ms",
            "string snapshot",
            "string db", "string sequence", "int64 ts_us", "int64 ts_ns", "string schema", "string table", "int64 txId",
            "int64 lsn",
            "int64 xmin", "string origin", "int64 origin_lsn");
    private static final String HEAD = "{\"schema\":{\"type\":\"struct\",\"fields\":[" + ROW.formatted("before") + ","
            + ROW.formatted("after")
            + ",{\"type\":\"struct\",\"fields\":[" + SOURCE
            + "],\"optional\":false,\"name\":\"io.debezium.connector.postgresql.Source\","
            + "\"version\":1,\"field\":\"source\"},{\"type\":\"struct\",\"fields\":["
            + fields("string id", "int64 total_order", "int64 data_collection_order")
            + "],\"optional\":true,\"name\":\"event.block\",\"version\":1,\"field\":\"transaction\"},"
            + fields("string op", "int64 ts_ms", "int64 ts_us", "int64 ts_ns")
            + "],\"optional\":false,\"name\":\"shop.public.orders.Envelope\",\"version\":2},\"payload\":";

    private OrderChanges() {}

    private static String fields(String... typesAndNames) {
        return Stream.of(typesAndNames)
                .map(each -> "{\"type\":\"" + each.replace(" ", "\",\"optional\":true,\"field\":\"") + "\"}")
                .collect(Collectors.joining(","));
    }

    static byte[] key(long id) {
        return ("{\"schema\":{\"type\":\"struct\",\"fields\":[{\"type\":\"int32\",\"optional\":false,\"field\":\"id\"}],\"optional\":false,"
                + "\"name\":\"shop.public.orders.Key\"},\"payload\":{\"id\":" + id + "}}")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** The same, as a row of a snapshot with this mark. */
    static byte[] snapshotRow(long number, long id, String mark) {
        return new String(value(number, 'r', id, "note"), StandardCharsets.US_ASCII)
                .replace("\"snapshot\":\"false\"", "\"snapshot\":\"" + mark + "\"")
                .replaceFirst("\"lsn\":\\d+", "\"lsn\":1")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** @param number counts the changes */
    static byte[] value(long number, char operation, long id, String note) {
        long random = IntHash.mix64(number) >>> 1;
        long timeMs = FIRST_MS + number / 20;
        long lsn = 20_000_000 + number * 152;
        String times = "\"ts_us\":" + timeMs + "123,\"ts_ns\":" + timeMs + "123456";
        return (HEAD + "{\"before\":null,\"after\":{\"id\":" + id + ",\"customer\":\"c" + random % 50_000
                + "\",\"qty\":" + random % 19
                + ",\"total\":\""
                + Base64.getEncoder().encodeToString(BigInteger.valueOf(random % 999_983).toByteArray())
                + "\",\"note\":\"" + note + "\",\"placed_at\":\""
                + Instant.ofEpochMilli(timeMs).plusNanos(1000 + random % 999 * 1000)
                + "\",\"day\":" + timeMs / 86_400_000 + ",\"paid\":" + (random % 7 > 0)
                + "},\"source\":{\"version\":\"3.7.1.Final\","
                + "\"connector\":\"postgresql\",\"name\":\"shop\",\"ts_ms\":" + timeMs
                + ",\"snapshot\":\"false\",\"db\":\"postgres\","
                + "\"sequence\":\"[\\\"" + (lsn - 152) + "\\\",\\\"" + lsn + "\\\"]\"," + times
                + ",\"schema\":\"public\",\"table\":\"orders\",\"txId\":" + (800 + number) + ",\"lsn\":" + lsn
                + ",\"xmin\":null,\"origin\":null,\"origin_lsn\":null},\"transaction\":null,\"op\":\"" + operation
                + "\",\"ts_ms\":" + timeMs
                + "," + times + "}}").getBytes(StandardCharsets.US_ASCII);
    }
}
