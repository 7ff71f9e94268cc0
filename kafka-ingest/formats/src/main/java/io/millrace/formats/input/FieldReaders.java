package io.millrace.formats.input;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Schema;
import org.jspecify.annotations.Nullable;

/** A schema's value readers with the rules for NULL and for fields left out, which all row formats share. */
final class FieldReaders {
    final Schema schema;
    final ReadContext context;
    private final ValueReader[] readers;
    private final boolean[] nullAsDefault;
    private final boolean reportOmitted;
    private BlockBuilder target;
    private @Nullable OmittedMask omitted;

    FieldReaders(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.context = new ReadContext(settings);
        this.readers = new ValueReader[schema.size()];
        this.nullAsDefault = new boolean[schema.size()];
        this.reportOmitted = settings.isOn(FormatSetting.INPUT_FORMAT_DEFAULTS_FOR_OMITTED_FIELDS);
        this.target = new BlockBuilder(schema, 0);
        for (int i = 0; i < readers.length; i++) {
            readers[i] = schema.field(i).type().newReader(context, target.column(i));
            nullAsDefault[i] = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT)
                    && !schema.field(i).type().isNullable();
        }
    }

    void bind(BlockBuilder newTarget) {
        target = newTarget;
        omitted = reportOmitted ? newTarget.omitted() : null;
        for (int i = 0; i < readers.length; i++) {
            readers[i].bind(newTarget.column(i));
        }
    }

    int size() {
        return readers.length;
    }

    ValueReader get(int column) {
        return readers[column];
    }

    BlockBuilder target() {
        return target;
    }

    /** Whether NULL in the column means its default. */
    boolean isNullAsDefault(int column) {
        return nullAsDefault[column];
    }

    void appendOmitted(int column) {
        OmittedMask mask = omitted;
        if (mask != null) {
            mask.mark(column, target.column(column).rowCount());
        }
        readers[column].appendDefault();
    }

    /** Takes back the value that the column was given in this row. */
    void forget(int column) {
        int row = target.column(column).rowCount() - 1;
        target.column(column).truncate(row);
        OmittedMask mask = omitted;
        if (mask != null) {
            mask.unmark(column, row);
        }
    }

    /** The failure, with the name of the column whose value could not be read. */
    ParseFailure ofColumn(ParseFailure e, int column) {
        return e.with("(while reading the value of column " + schema.field(column).name() + ")");
    }

    /** Whether {@code ""} stands at {@code p}. */
    static boolean isEmptyString(byte[] b, int p, int end) {
        return p + 1 < end && b[p] == '"' && b[p + 1] == '"';
    }
}
