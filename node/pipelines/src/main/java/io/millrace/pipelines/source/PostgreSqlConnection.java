package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ConnectType;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/** Reads PostgreSQL 13 or later. Rows come by COPY in its binary form, which costs the server least. */
public final class PostgreSqlConnection implements SourceConnection {

    /** With row security off, a policy that would hide rows is an error. Without scans, a read by keys costs what its rows cost. */
    private static final String SESSION = """
            SET default_transaction_read_only = on; SET default_transaction_isolation = 'read committed'; SET row_security = off;
            SET statement_timeout = %d; SET lock_timeout = %d; SET timezone = 'UTC'; SET standard_conforming_strings = on;
            SET extra_float_digits = 1; SET enable_seqscan = off; SET jit = off; SET max_parallel_workers_per_gather = 0"""
            .formatted(STATEMENT_TIMEOUT.toMillis(), LOCK_TIMEOUT.toMillis());
    private static final int COPY_HEADER_BYTES = 19;
    private static final int DAYS_TO_2000 = 10_957;
    private static final long DAY_MICROS = 86_400_000_000L;
    /** Debezium counts a month as 30.4375 days. */
    private static final long MONTH_MICROS = 2_629_800_000_000L;

    private final SourceAddress address;
    private final Connection connection;

    PostgreSqlConnection(SourceAddress address) {
        this.address = address;
        PGSimpleDataSource server = new PGSimpleDataSource();
        server.setServerNames(new String[] {address.host()});
        server.setPortNumbers(new int[] {address.port()});
        server.setDatabaseName(address.database());
        server.setApplicationName("Millrace");
        server.setSslMode(SourceAddress.word(address.sslMode()));
        if (address.sslMode() == SourceAddress.SslMode.VERIFY_FULL) {
            server.setSslfactory(DefaultJavaSSLFactory.class.getName());
        }
        server.setConnectTimeout((int) CONNECT_TIMEOUT.toSeconds());
        server.setLoginTimeout((int) CONNECT_TIMEOUT.toSeconds() * 2);
        server.setSocketTimeout((int) STATEMENT_TIMEOUT.plus(CONNECT_TIMEOUT).toSeconds());
        try {
            this.connection = server.getConnection(address.user(), address.password());
        } catch (SQLException e) {
            throw address.failure(e);
        }
        try (Statement settings = connection.createStatement()) {
            settings.execute(SESSION);
            if (ask("SELECT pg_is_in_recovery()").getFirst().getFirst().equals("t")) {
                throw new SQLException("it is a standby, which may be behind the connector. Name the primary");
            }
        } catch (SQLException | UserException e) {
            close();
            throw e instanceof UserException known ? known : address.failure(e);
        }
    }

    /** Returns the rows of a query as texts. NULL is an empty one. */
    List<List<String>> ask(String sql, String... arguments) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setString(i + 1, arguments[i]);
            }
            List<List<String>> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(Objects.requireNonNullElse(result.getString(i), ""));
                    }
                    rows.add(row);
                }
            }
            return rows;
        } catch (SQLException e) {
            throw address.failure(e);
        }
    }

    @Override
    public List<String> tableNames() {
        return catalog().tableNames();
    }

    @Override
    public Optional<SourceTable> table(String name) {
        return catalog().table(name);
    }

    @Override
    public List<String> serverNotes() {
        return catalog().serverNotes();
    }

    /** Returns the partitions of partitioned tables, whose changes should come under the names of those tables. */
    public List<String> partitionNames() {
        return catalog().partitionNames();
    }

    private PostgreSqlCatalog catalog() {
        return new PostgreSqlCatalog(this, address.publication());
    }

    /** It is where records are inserted, because an asynchronous commit is visible before it is written. */
    @Override
    public LogPlace place() {
        List<String> row = ask(
                "SELECT (pg_current_wal_insert_lsn() - '0/0')::int8, (extract(epoch FROM clock_timestamp()) * 1000)::int8")
                .getFirst();
        return new LogPlace("", Long.parseLong(row.getFirst()), Long.parseLong(row.getLast()));
    }

    /**
     * Returns why it is not proven that Kafka has all changes before a place; empty if it is. The connector confirms a place to its slot only after
     * the brokers have acknowledged the changes before it. A slot that is not in use may be that of a snapshot which is still being sent.
     */
    public Optional<String> whyNotSentUpTo(LogPlace place) {
        List<List<String>> slots = ask(
                "SELECT slot_name, active, coalesce(confirmed_flush_lsn - '0/0', 0)::int8 FROM pg_replication_slots"
                        + " WHERE database = current_database() AND ? IN ('', slot_name) ORDER BY 1",
                address.slot());
        if (slots.isEmpty()) {
            return Optional.of("The source has no replication slot"
                    + (address.slot().isEmpty() ? "." : " of the name that the collection has."));
        }
        return slots.stream()
                .filter(slot -> !slot.get(1).equals("t") || Long.parseLong(slot.get(2)) < place.offset())
                .findFirst()
                .map(slot -> "The replication slot " + slot.getFirst()
                        + (slot.get(1).equals("t")
                                ? " has not confirmed the changes up to the read. While the source is idle, a connector does that only with"
                                        + " heartbeat.interval.ms = 5000 and lsn.flush.mode = connector_and_driver."
                                : " is not in use, so its connector does not run.")
                        + (slots.size() > 1
                                ? " If the mirror's connector has another slot, set the key slot of the named collection."
                                : ""));
    }

    @Override
    public void read(String select, List<SourceField> columns, RowTaker taker) {
        ConnectType[] encodings = columns.stream().map(column -> column.read().encoding()).toArray(ConnectType[]::new);
        try {
            CopyOut copy = connection.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyOut("COPY (" + select + ") TO STDOUT (FORMAT binary)");
            boolean isWanted = true;
            int start = COPY_HEADER_BYTES;
            for (byte[] message = copy.readFromCopy(); message != null; message = copy.readFromCopy()) {
                ByteBuffer row = ByteBuffer.wrap(message).position(start);
                start = 0;
                // Each message has one row, and the last has -1 in place of the number of its columns.
                if (isWanted && row.getShort() >= 0) {
                    for (int column = 0; column < encodings.length; column++) {
                        put(row, column, encodings[column], taker);
                    }
                    isWanted = taker.endRow();
                }
            }
        } catch (SQLException e) {
            throw address.failure(e);
        }
    }

    /** Reads one value in the type that {@link PostgreSqlTypes} has cast it to. */
    private static void put(ByteBuffer row, int column, ConnectType encoding, RowTaker taker) {
        int length = row.getInt();
        if (length < 0) {
            taker.putNull(column);
            return;
        }
        switch (encoding.kind()) {
            case BOOLEAN -> taker.putLong(column, row.get());
            case INT8, INT16, INT32, INT64 -> taker.putLong(column,
                    length == Long.BYTES ? row.getLong() : length == Integer.BYTES ? row.getInt() : row.getShort());
            case DATE -> {
                int day = row.getInt();
                taker.putLong(column, day == Integer.MAX_VALUE || day == Integer.MIN_VALUE ? day : day + DAYS_TO_2000);
            }
            case TIMESTAMP -> {
                long micros = row.getLong();
                long shift = DAYS_TO_2000 * DAY_MICROS;
                taker.putLong(column, micros == Long.MIN_VALUE ? micros
                        : micros > Long.MAX_VALUE - shift ? Long.MAX_VALUE : ticks(micros + shift, encoding));
            }
            case TIME -> taker.putLong(column, ticks(row.getLong(), encoding));
            case DURATION ->
                taker.putLong(column, row.getLong() + row.getInt() * DAY_MICROS + row.getInt() * MONTH_MICROS);
            case DECIMAL, VARIABLE_DECIMAL -> {
                // NaN and infinity end with a letter.
                if (Character.isDigit(row.get(row.position() + length - 1))) {
                    taker.putBytes(column, row.array(), row.arrayOffset() + row.position(), length);
                } else {
                    taker.putBytes(column, new byte[] {SourceField.UNSENDABLE}, 0, 1);
                }
                row.position(row.position() + length);
            }
            case FLOAT32, FLOAT64, UUID, BYTES, ARRAY, TEXT -> {
                taker.putBytes(column, row.array(), row.arrayOffset() + row.position(), length);
                row.position(row.position() + length);
            }
        }
    }

    private static long ticks(long micros, ConnectType encoding) {
        return encoding.scale() == 3 ? Math.floorDiv(micros, 1000) : micros;
    }

    @Override
    public String literal(SourceField column, byte[] text) {
        String value = column.read().encoding().kind() == ConnectType.Kind.BYTES
                ? "\\x" + HexFormat.of().formatHex(text)
                : new String(text, StandardCharsets.UTF_8);
        return "CAST('" + value.replace("'", "''") + "' AS " + column.read().keyType() + ")";
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw address.failure(e);
        }
    }
}
