package io.millrace.catalog.definition;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Refuses, by name, the parts of a definition that no table here would honour. Pure. */
final class TableRules {
    private static final Set<String> CODECS = Set.of("NONE", "DEFAULT", "LZ4", "LZ4HC", "ZSTD", "ZSTD_QAT",
            "DEFLATE_QPL",
            "DELTA", "DOUBLEDELTA", "GORILLA", "GCD", "FPC", "T64", "ALP");

    private TableRules() {}

    /**
     * What earlier versions let ALTER TABLE add: a stored table may have it, a new column may not.
     *
     * @param before the table before ALTER, whose columns are as they are
     */
    static void checkColumns(TableEntry table, Optional<TableEntry> before) {
        for (CatalogColumn column : table.columns()) {
            if (before.filter(b -> b.columns().contains(column)).isEmpty()) {
                if (column.written().ttl() != null && table.innerTable().isEmpty()) {
                    TtlClauses.requireParts(table.kind(), table.name());
                }
                column.written().codecs().forEach(codec -> checkCodec("column " + column.name(), codec));
                if (!table.kind().isView() && TypeTraits.contains(column.type(),
                        t -> t instanceof NullableType n && n.inner() instanceof TupleType)) {
                    throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                            "Column " + column.name() + " has type " + column.type().text()
                                    + ", but a tuple in a table cannot be Nullable; make its elements Nullable");
                }
            }
        }
    }

    /** Encodings are chosen for each chunk by what it holds, so a codec that only compresses is kept as a hint. */
    static void checkCodec(String owner, Expression codec) {
        String name = codec instanceof Expression.FunctionCall call ? call.name() : Settings.text(codec);
        if (name.startsWith("AES_")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "CODEC(" + name + ") of " + owner + " is not supported: parts are not encrypted");
        }
        if (!CODECS.contains(name.toUpperCase(Locale.ROOT))) {
            throw new UserException(ErrorCode.UNKNOWN_CODEC, "Unknown codec family: " + name);
        }
    }

    /** What no version has accepted: checked whenever an entry is made, stored ones included. */
    static void checkTable(DdlStatement.CreateTable s, DdlStatement.Engine engine, TableKind kind) {
        DdlStatement.Storage storage = s.storage();
        ElementAlteration.check(s, engine, kind);
        if (storage.sampleBy() != null && !kind.has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Engine " + engine.name() + " doesn't support SAMPLE BY");
        }
        if (kind.has(TableKind.Feature.PARTS)) {
            MergeTreeSettings.check(Settings.texts(storage.settings()));
        }
        TtlClauses.check(storage.ttl(), kind, s.name());
        for (DdlStatement.ColumnDefinition column : s.definition().columns()) {
            boolean isComputed = column.defaultKind() != null && column.defaultKind() != DdlStatement.DefaultKind.ALIAS;
            if (kind.has(TableKind.Feature.STREAM) && isComputed) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "KafkaEngine doesn't support DEFAULT/MATERIALIZED/EPHEMERAL expressions for columns. See column "
                                + column.name());
            }
        }
        boolean hasKey = storage.orderBy() != null || storage.primaryKey() != null;
        if (kind.has(TableKind.Feature.PARTS)) {
            if (!hasKey && engine.argumentList().size() < 3) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "You must provide an ORDER BY or PRIMARY KEY expression in the table definition. If you don't want this"
                                + " table to be sorted, use ORDER BY tuple()");
            }
        } else if (kind.has(TableKind.Feature.PRIMARY_KEY)) {
            if (storage.orderBy() != null || storage.partitionBy() != null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Engine " + engine.name() + " takes a PRIMARY KEY, and no ORDER BY or PARTITION BY");
            }
        } else if (kind == TableKind.ICEBERG) {
            if (storage.primaryKey() != null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Engine " + engine.name()
                        + " takes no PRIMARY KEY. For a table that follows an INCREMENTAL view, name the key in ORDER BY");
            }
        } else if (hasKey || storage.partitionBy() != null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Engine " + engine.name()
                    + " doesn't support PARTITION_BY, PRIMARY_KEY, ORDER_BY or SAMPLE_BY clauses");
        }
        if (!kind.has(TableKind.Feature.SETTINGS) && !storage.settings().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Engine " + engine.name()
                    + " doesn't support SETTINGS clause here: " + storage.settings().getFirst().name());
        }
    }

}
