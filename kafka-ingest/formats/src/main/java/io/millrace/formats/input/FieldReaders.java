package io.millrace.formats.input;

import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A schema's value readers with the rules for NULL and for fields left out, which all row formats share. */
final class FieldReaders {
    private static final byte[] NULL_WORD = "NULL".getBytes(StandardCharsets.UTF_8);
    private static final byte[] SMALL_NULL_WORD = "ᴺᵁᴸᴸ".getBytes(StandardCharsets.UTF_8);

    final Schema schema;
    final ReadContext context;
    final RuleScanner rules;
    /** Separate from the context's JsonText, which a value's reader may need for the string's content. */
    private final JsonText string;
    private final ValueReader[] readers;
    private final boolean[] nullAsDefault;
    private final boolean reportOmitted;
    private final boolean needsNullIfAbsent;
    private BlockBuilder target;
    private @Nullable OmittedMask omitted;

    FieldReaders(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.context = new ReadContext(settings);
        this.rules = new RuleScanner(context);
        this.string = new ReadContext(settings).json;
        this.readers = new ValueReader[schema.size()];
        this.nullAsDefault = new boolean[schema.size()];
        this.reportOmitted = settings.isOn(FormatSetting.INPUT_FORMAT_DEFAULTS_FOR_OMITTED_FIELDS);
        this.needsNullIfAbsent = settings.isOn(FormatSetting.INPUT_FORMAT_FORCE_NULL_FOR_OMITTED_FIELDS);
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

    /** For a column that the row before {@code p} has no field for, not even an empty one. */
    void appendAbsent(int column, int p) {
        if (needsNullIfAbsent && !schema.field(column).type().isNullable()) {
            throw new ParseFailure(ErrorCode.TYPE_MISMATCH,
                    "There is no value for the column " + schema.field(column).name() + ", and its type "
                            + schema.field(column).type().text()
                            + " cannot hold NULL, as input_format_force_null_for_omitted_fields = 1 requires",
                    p);
        }
        appendOmitted(column);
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

    int byRule(int column, EscapingRule rule, RuleScanner.Stop stop, byte[] b, int p, int end) {
        DataType type = schema.field(column).type();
        if (rule == EscapingRule.CSV && type instanceof TupleType) {
            return readers[column].csv(b, p, end); // a tuple has several fields
        }
        int q = nullAsDefault[column] || type.isNullable() ? rules.afterNull(rule, stop, b, p, end) : -1;
        if (q < 0) {
            return rules.read(rule, stop, readers[column], b, p, end);
        }
        if (nullAsDefault[column]) {
            appendOmitted(column);
        } else {
            readers[column].quoted(NULL_WORD, 0, NULL_WORD.length);
        }
        return q;
    }

    /** A value whose text is in a JSON string. */
    int inString(int column, byte[] b, int p, int end) {
        int q = string.read(b, p, end);
        int last = string.from + string.length;
        if (nullAsDefault[column] && (FieldText.after(NULL_WORD, string.source, string.from, last) == last
                || FieldText.after(SMALL_NULL_WORD, string.source, string.from, last) == last)) {
            appendOmitted(column);
            return q;
        }
        try {
            readers[column].whole(string.source, string.from, last);
        } catch (ParseFailure e) {
            throw new ParseFailure(
                    e.code() == ErrorCode.CANNOT_PARSE_TEXT ? ErrorCode.UNEXPECTED_DATA_AFTER_PARSED_VALUE : e.code(),
                    String.valueOf(e.getMessage()), q); // the position in e may refer to a copy of the text
        }
        return q;
    }
}
