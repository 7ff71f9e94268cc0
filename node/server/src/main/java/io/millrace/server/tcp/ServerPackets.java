package io.millrace.server.tcp;

import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.UserErrors;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Makes the server's packets for a client of one revision. Immutable. */
record ServerPackets(int revision) {
    static final int HELLO = 0;
    static final int DATA = 1;
    static final int EXCEPTION = 2;
    static final int PROGRESS = 3;
    static final int PONG = 4;
    static final int END_OF_STREAM = 5;
    static final int PROFILE_INFO = 6;
    static final int TOTALS = 7;
    static final int EXTREMES = 8;
    static final int LOG = 10;
    static final int TABLE_COLUMNS = 11;
    static final int PROFILE_EVENTS = 14;

    private static final FormatSettings EVENT_SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final Schema EVENTS = new Schema(
            List.of(new Field("host_name", StringType.STRING), new Field("current_time", DataTypes.parse("DateTime")),
                    new Field("thread_id", NumberType.UINT64),
                    new Field("type", DataTypes.parse("Enum8('increment' = 1, 'gauge' = 2)")),
                    new Field("name", StringType.STRING), new Field("value", NumberType.INT64)));

    private static final Schema LOG_LINES = new Schema(List.of(new Field("event_time", DataTypes.parse("DateTime")),
            new Field("event_time_microseconds", NumberType.UINT32), new Field("host_name", StringType.STRING),
            new Field("query_id", StringType.STRING), new Field("thread_id", NumberType.UINT64),
            new Field("priority", NumberType.INT8), new Field("source", StringType.STRING),
            new Field("text", StringType.STRING)));
    private static final int PRIORITY_WARNING = 4;

    /** A packet without fields so far. */
    static ByteSink of(int kind) {
        ByteSink out = new ByteSink(0);
        out.putVarint(kind);
        return out;
    }

    static void putText(String text, ByteSink out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.putVarint(bytes.length);
        out.put(bytes);
    }

    ByteSink hello(String displayName, ZoneId zone) {
        int[] version = Stream.of(ServerVersion.COMPATIBLE.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
        ByteSink out = of(HELLO);
        putText(ServerVersion.PRODUCT, out);
        out.putVarint(version[0]);
        out.putVarint(version[1]);
        out.putVarint(revision);
        putText(zone.getId(), out);
        if (revision >= Revisions.DISPLAY_NAME) {
            putText(displayName, out);
        }
        if (revision >= Revisions.VERSION_PATCH) {
            out.putVarint(version[2]);
        }
        return out;
    }

    static ByteSink exception(Throwable failure) {
        UserException shown = UserErrors.of(failure);
        ByteSink out = of(EXCEPTION);
        out.putLittleEndian(shown.code().number(), Integer.BYTES);
        putText("DB::Exception", out);
        putText("DB::Exception: " + shown.getMessage(), out);
        putText("", out); // stack trace
        out.put(0); // no nested exception
        return out;
    }

    /** Clients add these up. */
    ByteSink progress(QueryProgress before, QueryProgress now, long moreRowsToRead) {
        ByteSink out = of(PROGRESS);
        out.putVarint(Math.max(0, now.readRows() - before.readRows()));
        out.putVarint(Math.max(0, now.readBytes() - before.readBytes()));
        out.putVarint(moreRowsToRead);
        if (revision >= Revisions.WRITTEN_ROWS) {
            out.putVarint(now.writtenRows() - before.writtenRows());
            out.putVarint(now.writtenBytes() - before.writtenBytes());
        }
        if (revision >= Revisions.ELAPSED_TIME) {
            out.putVarint(Math.max(0, now.elapsedNs() - before.elapsedNs()));
        }
        return out;
    }

    static ByteSink profile(long rowCount, long blockCount, long sizeBytes, Optional<Long> rowsBeforeLimit) {
        ByteSink out = of(PROFILE_INFO);
        out.putVarint(rowCount);
        out.putVarint(blockCount);
        out.putVarint(sizeBytes);
        out.put(rowsBeforeLimit.isPresent() ? 1 : 0);
        out.putVarint(rowsBeforeLimit.orElse(0L));
        out.put(1); // the two fields before are valid
        return out;
    }

    /** The counters that are not zero. */
    ByteSink profileEvents(String host, Instant now, QueryProgress counted) {
        ByteSink rows = new ByteSink(0);
        new TreeMap<>(Map.of("SelectedRows", counted.readRows(), "SelectedBytes", counted.readBytes(), "InsertedRows",
                counted.writtenRows(), "InsertedBytes", counted.writtenBytes())).forEach((name, value) -> {
                    if (value != 0) {
                        rows.put(host + "\t" + now.getEpochSecond() + "\t0\tincrement\t" + name + "\t" + value + "\n");
                    }
                });
        return uncompressed(PROFILE_EVENTS, EVENTS, "TabSeparated", rows);
    }

    /** A statement's notice, as a line of the server's log. */
    ByteSink notice(String host, Instant now, String queryId, String text) {
        ByteSink row = new ByteSink(0);
        row.putLittleEndian(now.getEpochSecond(), Integer.BYTES);
        row.putLittleEndian(now.get(ChronoField.MICRO_OF_SECOND), Integer.BYTES);
        putText(host, row);
        putText(queryId, row);
        row.putLittleEndian(0, Long.BYTES);
        row.put(PRIORITY_WARNING);
        putText("Notice", row);
        putText(text.replaceAll("\\p{Cc}", "?"), row); // clients print it as it is
        return uncompressed(LOG, LOG_LINES, "RowBinary", row);
    }

    private ByteSink uncompressed(int kind, Schema schema, String format, ByteSink rows) {
        BlockBuilder block = new BlockBuilder(schema, 4, null);
        InputFormats.decoder(format, schema, EVENT_SETTINGS).decode(rows.array(), 0, rows.length(), block);
        return new BlockPackets(revision, EVENT_SETTINGS, Optional.empty(), 0).of(kind, block.build());
    }

    /** clickhouse-client parses the data of an INSERT itself, and needs the DEFAULT expressions for omitted fields. */
    static ByteSink tableColumns(TableDefinition table) {
        StringBuilder text = new StringBuilder("columns format version: 1\n" + table.columns().size() + " columns:\n");
        for (ColumnDefinition column : table.columns()) {
            text.append(TextEscapes.quote(column.name(), '`'))
                    .append(' ')
                    .append(escaped(column.declaredType().text()));
            if (column.expression() != null) {
                // Old clients do not convert the value themselves.
                String cast = "CAST(" + SqlText.format(column.expression()) + " AS " + column.type().text() + ")";
                text.append('\t').append(column.kind()).append('\t').append(escaped(cast));
            }
            text.append('\n');
        }
        ByteSink out = of(TABLE_COLUMNS);
        putText("", out);
        putText(text.toString(), out);
        return out;
    }

    /** Quotes stay as they are: old clients do not undo escapes here. */
    private static String escaped(String sql) {
        return sql.replace("\\", "\\\\").replace('\n', ' ');
    }
}
