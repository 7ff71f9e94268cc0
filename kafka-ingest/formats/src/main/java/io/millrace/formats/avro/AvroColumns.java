package io.millrace.formats.avro;

import io.millrace.formats.avro.AvroType.Kind;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The columns that all compiled schemas of one decoder fill. Owned by one thread. */
public final class AvroColumns {
    /** Limits the growth of the columns, because a few compressed bytes can expand to any number of values. */
    private static final long MAX_GROWTH_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 6);
    private static final int VALUES_PER_CHECK = 1024;

    /** @param isEmpty whether a row takes no bytes */
    record Compiled(AvroStep row, boolean isEmpty) {}

    final FormatSettings settings;
    private final List<AvroSlot> slots = new ArrayList<>();
    private final ColumnBuilder[] builders;
    /** The builders of the Variant values that are being read, which have not reached their columns yet. */
    final List<ColumnBuilder> pending = new ArrayList<>();
    private @Nullable UnknownFields unknown;
    private int valueCount;
    /** The size of the columns at the first check of this message and block, or -1. Small messages are never measured. */
    private long firstSizeBytes = -1;

    /** @param omit appends the default to the column at a position */
    public AvroColumns(Schema schema, FormatSettings settings, IntConsumer omit) {
        this.settings = settings;
        this.builders = new ColumnBuilder[schema.size()];
        // The compiler decides where null is allowed.
        FormatSettings takingNull = settings.with(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT, "1");
        for (Field field : schema.fields()) {
            int position = slots.size();
            builders[position] = field.type().newBuilder(0);
            slots.add(new AvroSlot(field.name(), field.name(),
                    new TypedInput(field.name(), field.type(), takingNull, builders[position]),
                    _ -> omit.accept(position)));
        }
    }

    /** Call it before the first schema is compiled. No field fills the column that keeps the unknown ones. */
    public void tellUnknownFields(UnknownFields to) {
        unknown = to;
    }

    /** Directs values to the builders at these positions. */
    public void bind(IntFunction<ColumnBuilder> target) {
        for (int i = 0; i < builders.length; i++) {
            builders[i] = target.apply(i);
            slots.get(i).input().bind(builders[i]);
        }
        resetGrowth();
    }

    /** @throws UserException the schema is invalid, or does not fit the columns */
    Compiled compile(String text, Collection<String> references) {
        AvroType root = AvroSchemaParser.parse(text, references);
        AvroCompiler compiler = new AvroCompiler(this, settings);
        // A topic with several kinds of events has a union of records.
        List<AvroStep> records = new ArrayList<>();
        for (AvroType type : root.kind == Kind.UNION ? root.inner : List.of(root)) {
            if (type.kind != Kind.RECORD) {
                throw new UserException(ErrorCode.TYPE_MISMATCH,
                        "Root schema must be a record, but is " + type.kind.text());
            }
            records.add(row(compiler, type));
        }
        return new Compiled(root.kind == Kind.UNION ? AvroStep.union(records) : records.getFirst(), root.isEmpty);
    }

    private AvroStep row(AvroCompiler compiler, AvroType record) {
        UnknownFields told = unknown;
        if (told == null) {
            return compiler.byName(record, slots, "");
        }
        List<AvroSlot> filled = IntStream.range(0, slots.size())
                .filter(position -> position != told.keptColumn())
                .mapToObj(slots::get)
                .toList();
        return AvroUnknowns.around(compiler.byName(record, filled, ""), record, filled, "", told);
    }

    /** The step that fills the elements of a named Tuple, and also reports the record's other fields. */
    AvroStep watching(AvroStep step, AvroType record, List<AvroSlot> elements, AvroSlot tuple) {
        UnknownFields told = unknown;
        return told == null || tuple.path().isEmpty() ? step
                : AvroUnknowns.around(step, record, elements, tuple.path() + ".", told);
    }

    void resetGrowth() {
        pending.clear();
        valueCount = 0;
        firstSizeBytes = -1;
    }

    void countValue() {
        if (++valueCount % VALUES_PER_CHECK == 0) {
            checkGrowth();
        }
    }

    void checkGrowth() {
        Allowance.checkCurrent();
        long sizeBytes = 0;
        for (ColumnBuilder builder : builders) {
            sizeBytes += builder.sizeBytes();
        }
        for (ColumnBuilder builder : pending) {
            sizeBytes += builder.sizeBytes();
        }
        if (firstSizeBytes < 0) {
            firstSizeBytes = sizeBytes;
        } else if (sizeBytes - firstSizeBytes > MAX_GROWTH_BYTES) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE, "The Avro data unfolds into more than "
                    + MAX_GROWTH_BYTES + " bytes, the most that this node reads at once");
        }
    }
}
