package io.millrace.formats.layout;

import io.millrace.values.column.ByteText;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.NullableReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads values by an {@link EscapingRule}. Owned by the thread of its decoder. */
public final class RuleScanner {
    private final ReadContext context;
    private final byte[] tsvNull;
    private final byte[] csvNull;
    private final int maxDepth;
    private final ByteSink quoted = new ByteSink(64);

    /** The two delimiters that may follow a field. CSV without quotes ends at the first of them. */
    public record Stop(Delimiter one, Delimiter other) {
        public static final Stop NONE = new Stop(Delimiter.EMPTY, Delimiter.EMPTY);

        boolean isAt(byte[] b, int p, int end) {
            return p >= end || b[p] == '\n' || b[p] == '\r' || one.startsAt(b, p, end) || other.startsAt(b, p, end);
        }
    }

    public RuleScanner(ReadContext context) {
        this.context = context;
        this.tsvNull = ByteText.encode(context.settings.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.csvNull = ByteText.encode(context.settings.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
        this.maxDepth = context.settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH) + 1;
    }

    /** The position behind a NULL at {@code p}, or -1. */
    public int afterNull(EscapingRule rule, Stop stop, byte[] b, int p, int end) {
        if (rule == EscapingRule.QUOTED || rule == EscapingRule.JSON) {
            return FieldText.afterWord("null", b, p, end);
        }
        int q = FieldText.after(rule == EscapingRule.CSV ? csvNull : tsvNull, b, p, end);
        return q >= 0 && stop.isAt(b, q, end) ? q : -1;
    }

    public int read(EscapingRule rule, Stop stop, ValueReader reader, byte[] b, int p, int end) {
        return switch (rule) {
            case NONE, XML -> throw rule.unsuitable("read");
            case ESCAPED -> reader.escaped(b, p, end);
            case RAW -> reader.raw(b, p, end);
            case QUOTED -> reader.quoted(b, p, end);
            case JSON -> reader.json(b, p, end);
            case CSV -> isQuotedCsv(b, p, end) ? reader.csv(b, p, end) : bareCsv(stop, reader, b, p, end);
        };
    }

    private boolean isQuotedCsv(byte[] b, int p, int end) {
        return p < end && context.field.isCsvQuote(b[p]);
    }

    /** The field gets quotes, because the value's reader knows only the delimiter of the format CSV. */
    private int bareCsv(Stop stop, ValueReader reader, byte[] b, int p, int end) {
        int q = skip(EscapingRule.CSV, stop, b, p, end);
        int last = q;
        while (last > p && (b[last - 1] == ' ' || b[last - 1] == '\t')) {
            last--;
        }
        if (last == p && !NullableReader.readsEmptyCsv(reader)) {
            reader.appendDefault();
            return q;
        }
        quoted.clear();
        TextEscapes.csv(b, p, last - p, quoted);
        try {
            reader.csv(quoted.array(), 0, quoted.length());
        } catch (ParseFailure e) {
            throw new ParseFailure(e.code(),
                    e.getMessage() + ": (in the field '" + ParseFailure.shown(b, p, last, 80) + "')", q);
        }
        return q;
    }

    public int skip(EscapingRule rule, Stop stop, byte[] b, int p, int end) {
        return switch (rule) {
            case NONE -> p;
            case XML -> throw rule.unsuitable("read");
            case ESCAPED -> context.field.escaped(b, p, end);
            case RAW -> context.field.raw(b, p, end);
            case JSON -> JsonScan.skipValue(b, p, end, "", maxDepth);
            case QUOTED -> skipLiteral(stop, b, p, end);
            case CSV -> {
                if (isQuotedCsv(b, p, end)) {
                    yield context.field.csv(b, p, end);
                }
                int q = p;
                while (!stop.isAt(b, q, end)) {
                    q++;
                }
                yield q;
            }
        };
    }

    private int skipLiteral(Stop stop, byte[] b, int p, int end) {
        int q = p;
        int depth = 0;
        while (q < end && (depth > 0 || !stop.isAt(b, q, end))) {
            depth += switch (b[q]) {
                case '[', '(', '{' -> 1;
                case ']', ')', '}' -> -1;
                default -> 0;
            };
            q = b[q] == '\'' ? context.field.quoted(b, q, end) : q + 1;
        }
        return q;
    }

    /** Reads a name or a type of a header. */
    public int text(EscapingRule rule, Stop stop, byte[] b, int p, int end, List<String> into) {
        if (rule == EscapingRule.JSON) {
            int q = context.json.read(b, p, end);
            into.add(new String(context.json.source, context.json.from, context.json.length, StandardCharsets.UTF_8));
            return q;
        }
        FieldText field = context.field;
        int q = rule == EscapingRule.QUOTED ? field.quoted(b, p, end) : skip(rule, stop, b, p, end);
        into.add(rule == EscapingRule.CSV && !isQuotedCsv(b, p, end) ? new String(b, p, q - p, StandardCharsets.UTF_8)
                : new String(field.source, field.from, field.length, StandardCharsets.UTF_8));
        return q;
    }
}
